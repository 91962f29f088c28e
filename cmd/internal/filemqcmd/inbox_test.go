package filemqcmd

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestAFilemqClientDeletesOnlyItsUnmodifiedCopies(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	log := slog.New(slog.DiscardHandler)
	deliver := func(store filemq.Store, name string) {
		e := filemq.Entry{Path: name, Size: 1, ModTime: time.Unix(1e9, 0)}
		p := check.Must(store.Create(t.Context(), e))
		check.Must(p.WriteAt([]byte("x"), 0))
		check.Must(p.Commit(t.Context(), e))
	}
	earlier := check.Must(filestore.Open(filestore.Config{Dir: dir})) // as a release without receipts does
	deliver(earlier, "inherited")
	deliver(earlier, "updated")
	deliver(earlier, "edited")
	update := filemq.Entry{Path: "updated", ModTime: time.Unix(2e8, 0)}
	check.Must(check.Must(earlier.Create(t.Context(), update)).Commit(t.Context(), update))
	check.NoError(t, earlier.Close())
	hosttest.WriteFile(t, filepath.Join(dir, "edited"), "before the upgrade")
	edited := time.Now()
	check.Eventually(t, "the edit is old enough for the first scan", func() bool { return time.Since(edited) > 50*time.Millisecond })
	hosttest.WriteFile(t, filepath.Join(dir, "mine"), "x")
	in := check.Must(openClientInbox(dir, log))
	defer in.Close()
	deliver(in, "copy")
	deliver(in, "modified")
	hosttest.WriteFile(t, filepath.Join(dir, "modified"), "y")
	check.NoError(t, in.Settle(t.Context()))
	want := map[string]bool{"inherited": false, "updated": false, "copy": false, "edited": true, "mine": true, "modified": true}
	for name, stays := range want {
		err := in.Delete(t.Context(), name, time.Now())
		check.Equal(t, name+" is declined", errors.Is(err, filemq.ErrDeclined), stays)
		check.Equal(t, name+" is gone", in.Rule().Missing(name), !stays)
	}
}

func TestAFilemqClientKeepsTheFilesOfItsUser(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	deliver := func(text string, names ...string) {
		in := check.Must(openClientInbox(dir, slog.New(slog.DiscardHandler)))
		defer in.Close()
		for _, name := range names {
			e := filemq.Entry{Path: name, Size: int64(len(text)), ModTime: time.Unix(1e9, 0)}
			p := check.Must(in.Create(t.Context(), e))
			check.Must(p.WriteAt([]byte(text), 0))
			check.Must(p.Commit(t.Context(), e))
		}
	}
	hosttest.WriteFiles(t, dir, "mine", "mine.changed-1")
	hosttest.WriteFile(t, filepath.Join(dir, "same"), "v1")
	deliver("v1", "copy", "edited", "mine", "same")
	hosttest.WriteFile(t, filepath.Join(dir, "edited"), "edit")
	deliver("v2", "copy", "edited", "mine", "same")
	want := map[string]string{
		"copy": "v2", "edited": "v2", "edited.changed-1": "edit", "same": "v2", "same.changed-1": "v1",
		"mine": "v2", "mine.changed-1": "mine.changed-1", "mine.changed-2": "mine",
	}
	for name, text := range want {
		check.Equal(t, name, string(check.Must(os.ReadFile(filepath.Join(dir, name)))), text)
	}
	check.Equal(t, "the number of files", len(check.Must(filepath.Glob(filepath.Join(dir, "[^.]*")))), len(want))
}

func TestAFilemqClientRefusesTheTokenOfAPage(t *testing.T) {
	t.Parallel()
	in := check.Must(openClientInbox(t.TempDir(), slog.New(slog.DiscardHandler)))
	defer in.Close()
	e := filemq.Entry{Path: "mesh.db-page.token", ModTime: time.Unix(1e9, 0)}
	_, err := check.Must(in.Create(t.Context(), e)).Commit(t.Context(), e)
	check.Equal(t, "it is refused", errors.Is(err, verdict.ErrFinal), true)
}
