package files

import (
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// openStalled opens both directories without a transfer between them, as if copying were very slow.
func openStalled(t *testing.T, m *Mirror) (*dirstore.Store, *trackedCopy) {
	t.Helper()
	src, err := dirstore.Open(dirstore.Config{Dir: m.Source, AllNames: true, Quiet: -time.Nanosecond})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = src.Close() })
	dst, err := openCopy(m.Dest, m.Source, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = dst.Close() })
	for _, store := range []*dirstore.Store{src, dst.Store} {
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
	err := m.finish(t.Context(), 0, src, dst, nil, out)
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
	err := m.finish(t.Context(), 0, src, dst, nil, out)
	if err == nil || !strings.Contains(err.Error(), ": blocked/;") {
		t.Errorf("got %v", err)
	}
	for _, name := range []string{"empty", "key"} {
		hosttest.WantModes(t, m.Dest, map[string]string{name: hosttest.Mode(filepath.Join(m.Source, name))})
	}
}

func TestChangesAfterTheLimitAreNotAwaited(t *testing.T) {
	m := &Mirror{Source: t.TempDir(), Dest: t.TempDir()}
	for _, name := range []string{"log", "log without a copy", "removed"} {
		hosttest.WriteFile(t, filepath.Join(m.Source, name), "one two")
	}
	hosttest.WriteFile(t, filepath.Join(m.Dest, "log"), "one")
	src, dst := openStalled(t, m)
	pending, _, err := m.listSource(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"log", "log without a copy", "new"} {
		hosttest.WriteFile(t, filepath.Join(m.Source, name), "one two three")
	}
	if err := os.Remove(filepath.Join(m.Source, "removed")); err != nil {
		t.Fatal(err)
	}
	if err := m.dropCopied(t.Context(), pending, src, dst); err != nil {
		t.Fatal(err)
	}
	if len(pending) != 1 || pending["log without a copy"] == nil {
		t.Errorf("still pending: %v", pending)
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
