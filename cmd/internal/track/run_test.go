package track

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/mirror"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// newRun returns a run between two empty directories, whose rounds the test performs.
func newRun(t *testing.T, m *Mirror) *trackRun {
	m.Source = t.TempDir()
	m.Dest = t.TempDir()
	log, events := slog.New(slog.DiscardHandler), transfer.NewQueue()
	close(events.Ended)
	dst := check.Must(m.openCopy(log, events))
	t.Cleanup(func() { check.NoError(t, dst.store.Close()) })
	src := check.Must(m.openSource(log, dst))
	t.Cleanup(src.close)
	return &trackRun{Mirror: m, src: src, dst: dst, startClock: func() {}}
}

func (r *trackRun) scanAll(t *testing.T) *mirror.Snapshot {
	r.src.Doubt("")
	return check.Must(r.src.Scan(t.Context()))
}

// The source is emptied after its scan, so all content must come from the copy.
func TestContentThatTheCopyHasIsNotReadFromTheSource(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct{ before, after string }{
		"renamed directory": {"old/a=1 old/sub/b=2", "new/a=1 new/sub/b=2"},
		"duplicate":         {"a=1", "a=1 b=1 c=1"},
		"swapped names":     {"a=1 b=2 c=3", "a=2 b=3 c=1"},
		"rotated logs":      {"log=3 log.1=2 log.2=1", "log= log.1=3 log.2=2"},
		"file to directory": {"a=1", "a/a=1"},
		"directory to file": {"a/a=1", "a=1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRun(t, &Mirror{ReadOnly: true})
			replaceSource := func(tree string) {
				for _, entry := range check.Must(os.ReadDir(r.Source)) {
					check.NoError(t, os.RemoveAll(filepath.Join(r.Source, entry.Name())))
				}
				for file := range strings.FieldsSeq(tree) {
					name, text, _ := strings.Cut(file, "=")
					hosttest.WriteFile(t, filepath.Join(r.Source, name), text)
				}
			}
			replaceSource(row.before)
			check.Must(r.round(t.Context(), r.scanAll(t), false))
			replaceSource(row.after)
			snapshot := r.scanAll(t)
			replaceSource("")
			check.Must(r.round(t.Context(), snapshot, false))
			check.Equal(t, "the copy", hosttest.Tree(t, r.Dest), row.after)
		})
	}
}

func TestAChangingFileNeedsAVersionOfThisRun(t *testing.T) {
	t.Parallel()
	r := newRun(t, &Mirror{})
	write := func(text string, names ...string) {
		for _, name := range names {
			hosttest.WriteFile(t, filepath.Join(r.Source, name), text)
		}
	}
	write("1", "copied", "never copied")
	snapshot := r.scanAll(t)
	write("2", "never copied")
	check.Must(r.round(t.Context(), snapshot, false))

	write("3", "copied", "never copied", "new")
	snapshot = r.scanAll(t)
	write("4", "copied", "never copied", "new")
	check.Must(r.round(t.Context(), snapshot, false))
	check.Equal(t, "the copy", hosttest.Tree(t, r.Dest), "copied=1")
	wantError(t, r.checkCopied(), "could not copy 1 file to "+r.Dest+": never copied;")
}

func TestAnInterruptedRoundListsTheRemainingFiles(t *testing.T) {
	t.Parallel()
	r := newRun(t, &Mirror{})
	stopped, stop := context.WithCancel(t.Context())
	stop()
	hosttest.WriteFiles(t, r.Source, "copied", "outdated")
	hosttest.WriteFiles(t, r.Dest, "identical")
	hosttest.WriteFiles(t, r.Source, "identical")
	wantError(t, r.finish(stopped), "stopped before "+r.Dest+" had every change")
	check.NoError(t, r.finish(t.Context()))
	check.NoError(t, r.finish(stopped))

	hosttest.WriteFiles(t, r.Source, "sub/new")
	hosttest.WriteFile(t, filepath.Join(r.Source, "outdated"), "second")
	wantError(t, r.checkStopped(r.scanAll(t)), "stopped before "+r.Dest+" had outdated, sub/new;")
}

func TestAFailureThatARoundHasOnlyCountedFailsTheRun(t *testing.T) {
	t.Parallel()
	r := newRun(t, &Mirror{})
	r.copied = r.scanAll(t)
	r.missing = r.findMissing(r.copied, &mirror.Summary{Failed: 1}, nil)
	wantError(t, r.checkCopied(), "could not copy")
}

func wantError(t *testing.T, err error, start string) {
	t.Helper()
	if err == nil || !strings.HasPrefix(err.Error(), start) {
		t.Errorf("got %v, want %s", err, start)
	}
}
