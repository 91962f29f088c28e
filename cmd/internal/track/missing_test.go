package track

import (
	"context"
	"io"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// openStalled opens both directories without a transfer between them, as if copying were very slow.
func openStalled(t *testing.T, m *Mirror) (*filestore.Store, *trackedCopy) {
	t.Helper()
	src, err := filestore.Open(filestore.Config{Dir: m.Source, AllNames: true, Quiet: -time.Nanosecond})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = src.Close() })
	dst, err := m.openCopy(slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = dst.Close() })
	for _, store := range []*filestore.Store{src, dst.Store} {
		if err := store.Settle(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	return src, dst
}

func TestFinishListsMissingAndOutdatedFiles(t *testing.T) {
	t.Parallel()
	m := &Mirror{Source: t.TempDir(), Dest: t.TempDir()}
	for _, name := range []string{"sub/on its way", "copied", "outdated", ".hidden"} {
		hosttest.WriteFile(t, filepath.Join(m.Source, name), "new")
	}
	hosttest.WriteFile(t, filepath.Join(m.Dest, "copied"), "new")
	hosttest.WriteFile(t, filepath.Join(m.Dest, "outdated"), "old")
	src, dst := openStalled(t, m)
	out := transfer.NewPrinter(console.NewPrinter(io.Discard, false), io.Discard)
	err := (&trackRun{Mirror: m, src: unsettled{Store: src}, dst: dst, out: out}).finish(t.Context(), 0)
	if err == nil || !strings.HasPrefix(err.Error(), "could not copy 3 files to "+m.Dest+": .hidden, outdated, sub/on its way;") {
		t.Errorf("got %v", err)
	}
}

func TestFinishCompletesModesAndListsMissingDirectories(t *testing.T) {
	t.Parallel()
	m := &Mirror{Source: t.TempDir(), Dest: t.TempDir()}
	hosttest.Mkdir(t, filepath.Join(m.Source, "empty"), 0o700)
	hosttest.Mkdir(t, filepath.Join(m.Source, "blocked"), 0o700)
	hosttest.WriteFile(t, filepath.Join(m.Source, "key"), "x")
	hosttest.WriteFile(t, filepath.Join(m.Dest, "key"), "x")
	hosttest.Chmod(t, filepath.Join(m.Dest, "key"), 0o644)
	hosttest.WriteFile(t, filepath.Join(m.Dest, "blocked"), "mine")
	src, dst := openStalled(t, m)
	out := transfer.NewPrinter(console.NewPrinter(io.Discard, false), io.Discard)
	err := (&trackRun{Mirror: m, src: unsettled{Store: src}, dst: dst, out: out}).finish(t.Context(), 0)
	if err == nil || !strings.Contains(err.Error(), ": blocked/;") {
		t.Errorf("got %v", err)
	}
	for _, name := range []string{"empty", "key"} {
		hosttest.WantModes(t, m.Dest, map[string]string{name: hosttest.Mode(filepath.Join(m.Source, name))})
	}
}

func TestAChangingFileNeedsAVersionOfThisRun(t *testing.T) {
	m := &Mirror{Source: t.TempDir(), Dest: t.TempDir()}
	logs := []string{"copied", "older copy", "no copy", "changed before the start"}
	for _, name := range append(logs, "removed") {
		hosttest.WriteFile(t, filepath.Join(m.Source, name), "one two")
	}
	hosttest.WriteFile(t, filepath.Join(m.Dest, "copied"), "one two")
	hosttest.WriteFile(t, filepath.Join(m.Dest, "changed before the start"), "one two")
	hosttest.WriteFile(t, filepath.Join(m.Dest, "older copy"), "one")
	store, dst := openStalled(t, m)
	src := frozenSource{store, check.Must(store.Snapshot(t.Context()))}
	hosttest.WriteFile(t, filepath.Join(m.Source, "changed before the start"), "one two 3")
	check.NoError(t, m.noteOutdated(t.Context(), src, dst))
	pending, _, err := m.listSource(unsettled{Store: store}, dst)
	check.NoError(t, err)
	for _, name := range append(logs, "new") {
		hosttest.WriteFile(t, filepath.Join(m.Source, name), "one two three")
	}
	check.NoError(t, os.Remove(filepath.Join(m.Source, "removed")))
	check.Must(m.dropCopied(t.Context(), pending, src, dst))
	check.Equal(t, "pending", strings.Join(slices.Sorted(maps.Keys(pending)), ", "), "changed before the start, no copy, older copy")
}

// frozenSource is a source that has not noticed any change yet.
type frozenSource struct {
	filemq.Source
	state filemq.State
}

func (s frozenSource) Snapshot(context.Context) (filemq.State, error) { return s.state, nil }

func TestFinishTrustsNoReceiptAndAwaitsDeletions(t *testing.T) {
	t.Parallel()
	m := &Mirror{Source: t.TempDir(), Dest: t.TempDir()}
	for _, name := range []string{"deleted", "directory", "not renamed yet"} {
		hosttest.WriteFile(t, filepath.Join(m.Source, name), "new")
	}
	hosttest.WriteFile(t, filepath.Join(m.Dest, "deleted"), "new")
	hosttest.WriteFile(t, filepath.Join(m.Dest, "not renamed yet"), "old")
	hosttest.Mkdir(t, filepath.Join(m.Dest, "directory"), 0o700)
	src, dst := openStalled(t, m)
	for name, e := range check.Must(transfer.EntriesOf(t.Context(), src)) {
		check.NoError(t, dst.receipts.Put(transfer.ReceiptOf(name, e.SHA256)))
	}
	check.NoError(t, src.Delete(t.Context(), "deleted", time.Now()))
	out := transfer.NewPrinter(console.NewPrinter(io.Discard, false), io.Discard)
	err := (&trackRun{Mirror: m, src: unsettled{Store: src}, dst: dst, out: out}).finish(t.Context(), 0)
	if err == nil || !strings.Contains(err.Error(), ": deleted (deleted), directory, not renamed yet;") {
		t.Errorf("got %v", err)
	}
}

func TestASourceThatIsInUseCanBeCopiedReadOnly(t *testing.T) {
	m := &Mirror{Source: t.TempDir(), Dest: t.TempDir()}
	_, dst := openStalled(t, m)
	if _, err := m.openSource(dst); err == nil || !strings.Contains(err.Error(), "pass --read-only") {
		t.Errorf("got %v", err)
	}
	m.ReadOnly = true
	src, err := m.openSource(dst)
	if err != nil {
		t.Fatal(err)
	}
	if err := src.Close(); err != nil {
		t.Error(err)
	}
}
