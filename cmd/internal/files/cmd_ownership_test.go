package files

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func trackOnce(t *testing.T, want int, args ...string) {
	t.Helper()
	if code, stdout, stderr := clitest.Execute(t, "", append([]string{"track", "--for", "1ms"}, args...)...); code != want {
		t.Fatalf("exit code %d, want %d\n%s%s", code, want, stdout, stderr)
	}
}

// replaceEntry replaces whatever has a path with a file or, for the text "/", an empty directory.
func replaceEntry(t *testing.T, path, text string) {
	t.Helper()
	check.NoError(t, os.RemoveAll(path))
	if text == "/" {
		hosttest.Mkdir(t, path, 0o700)
	} else {
		hosttest.WriteFile(t, path, text)
	}
}

func wantDir(t *testing.T, path string) {
	t.Helper()
	if mode := hosttest.Mode(path); !strings.HasPrefix(mode, "d") {
		t.Errorf("%s is not a directory: %s", path, mode)
	}
}

func TestTrackRemovesOnlyWhatItHasCopied(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	long := strings.Repeat("é", 127)
	for _, name := range []string{"copied", "identical", "different", long} {
		hosttest.WriteFile(t, filepath.Join(src, name), "source")
	}
	hosttest.WriteFile(t, filepath.Join(dst, "identical"), "source")
	hosttest.WriteFile(t, filepath.Join(dst, "different"), "mine")
	hosttest.WriteFile(t, filepath.Join(dst, long), "mine")
	trackOnce(t, cli.ExitOK, src, dst)
	check.NoError(t, os.Remove(filepath.Join(src, "copied")))
	check.NoError(t, os.Remove(filepath.Join(src, "identical")))
	trackOnce(t, cli.ExitOK, src, dst)
	check.Equal(t, "the deleted copy", hosttest.Mode(filepath.Join(dst, "copied")), hosttest.Gone)
	hosttest.WriteFile(t, filepath.Join(dst, "copied"), "mine")
	trackOnce(t, cli.ExitOK, src, dst)
	for name, want := range map[string]string{
		"copied": "mine", "identical": "source", "different": "source", "different.changed-1": "mine", long[:244] + ".changed-1": "mine",
	} {
		clitest.WantFile(t, filepath.Join(dst, name), want)
	}
}

func TestTrackDeletesTheCopyOfADirectoryThatBecomesALink(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	hosttest.WriteFile(t, filepath.Join(src, "old", "file"), "x")
	hosttest.Mkdir(t, filepath.Join(src, "old", "empty"), 0o700)
	trackOnce(t, cli.ExitOK, src, dst)
	check.NoError(t, os.Rename(filepath.Join(src, "old"), filepath.Join(src, "new")))
	if err := os.Symlink("new", filepath.Join(src, "old")); err != nil {
		t.Skip(err)
	}
	trackOnce(t, cli.ExitOK, src, dst)
	clitest.WantFile(t, filepath.Join(dst, "new", "file"), "x")
	check.Equal(t, "the old copy", hosttest.Mode(filepath.Join(dst, "old")), hosttest.Gone)
}

// Without a journal, the source reports no deletions.
func TestTrackFollowsChangesOfKindWithoutAJournal(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	for _, name := range []string{"to empty", "to parent", "to file/sub/a"} {
		hosttest.WriteFile(t, filepath.Join(src, name), "old")
	}
	replaceEntry(t, filepath.Join(src, "to file", "empty"), "/")
	trackOnce(t, cli.ExitOK, "--read-only", src, dst)
	replaceEntry(t, filepath.Join(src, "to empty"), "/")
	replaceEntry(t, filepath.Join(src, "to parent"), "/")
	replaceEntry(t, filepath.Join(src, "to parent", "a"), "new")
	replaceEntry(t, filepath.Join(src, "to file"), "new")
	trackOnce(t, cli.ExitOK, "--read-only", src, dst)
	wantDir(t, filepath.Join(dst, "to empty"))
	clitest.WantFile(t, filepath.Join(dst, "to parent", "a"), "new")
	clitest.WantFile(t, filepath.Join(dst, "to file"), "new")
}

func TestPublishFollowsChangesOfKind(t *testing.T) {
	t.Parallel()
	for _, flag := range []string{"--expect", "--to"} {
		t.Run(flag, func(t *testing.T) {
			t.Parallel()
			port, in, src := clitest.Port(t), t.TempDir(), filepath.Join(t.TempDir(), "site")
			receiver(t, port, in, "dev", "--preserve")
			in = filepath.Join(in, "site")
			args := []string{src, "--name", "gw", flag, "dev"}
			for _, name := range []string{"to empty", "to parent", "to file/sub/a"} {
				hosttest.WriteFile(t, filepath.Join(src, name), "old")
			}
			replaceEntry(t, filepath.Join(src, "to file", "empty"), "/")
			wantPublish(t, port, args, cli.ExitOK)
			replaceEntry(t, filepath.Join(src, "to empty"), "/")
			replaceEntry(t, filepath.Join(src, "to parent"), "/")
			replaceEntry(t, filepath.Join(src, "to parent", "a"), "new")
			replaceEntry(t, filepath.Join(src, "to file"), "new")
			wantPublish(t, port, args, cli.ExitOK)
			wantDir(t, filepath.Join(in, "to empty"))
			clitest.WantFile(t, filepath.Join(in, "to parent", "a"), "new")
			clitest.WantFile(t, filepath.Join(in, "to file"), "new")

			replaceEntry(t, filepath.Join(src, "blocked"), "/")
			replaceEntry(t, filepath.Join(in, "blocked"), "mine")
			wantPublish(t, port, args, cli.ExitFailure, `the empty directory "site/blocked" was not created`)
			clitest.WantFile(t, filepath.Join(in, "blocked"), "mine")
		})
	}
}

func TestPublishToSendsMoreEmptyDirectoriesThanFitInAnOffer(t *testing.T) {
	t.Parallel()
	port, in, src := clitest.Port(t), t.TempDir(), filepath.Join(t.TempDir(), "site")
	receiver(t, port, in, "dev", "--preserve")
	hosttest.WriteFile(t, filepath.Join(src, "file"), "x")
	const count = 300
	for i := range count {
		hosttest.Mkdir(t, filepath.Join(src, fmt.Sprintf("%0250d", i)), 0o700)
	}
	wantPublish(t, port, []string{src, "--to", "dev"}, cli.ExitOK)
	check.Equal(t, "entries", len(check.Must(os.ReadDir(filepath.Join(in, "site")))), count+1)
}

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
	earlier := check.Must(dirstore.Open(dirstore.Config{Dir: dir})) // as a release without receipts does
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
		check.Equal(t, name+" is gone", in.rule.Missing(name), !stays)
	}
}

func TestSeveralFilesMakeWayForTheirDirectoryConcurrently(t *testing.T) {
	t.Parallel()
	port, in, src := clitest.Port(t), t.TempDir(), filepath.Join(t.TempDir(), "site")
	receiver(t, port, in, "dev")
	args := []string{src, "--name", "gw", "--to", "dev"}
	const count = 20
	for i := range count {
		// While one file hashes this obstacle, the next one finds it too.
		hosttest.WriteFile(t, filepath.Join(src, fmt.Sprint(i)), strings.Repeat("x", 100<<10))
	}
	wantPublish(t, port, args, cli.ExitOK)
	for i := range count {
		replaceEntry(t, filepath.Join(src, fmt.Sprint(i)), "/")
		for _, name := range []string{"a", "b", "c", "d"} {
			hosttest.WriteFile(t, filepath.Join(src, fmt.Sprint(i), name), "new")
		}
	}
	wantPublish(t, port, args, cli.ExitOK)
}

func TestTrackDoesNotRenameADirectoryThatAppearsDuringATransfer(t *testing.T) {
	t.Parallel()
	m := &Mirror{Source: t.TempDir(), Dest: t.TempDir()}
	hosttest.WriteFile(t, filepath.Join(m.Source, "name"), "old")
	src, dst := openStalled(t, m)
	want := check.Must(entriesOf(t.Context(), src))["name"]
	p := check.Must(dst.Create(t.Context(), want))
	check.Must(p.WriteAt([]byte("old"), 0))
	replaceEntry(t, filepath.Join(m.Source, "name"), "/")
	dst.mirrorDir("name")
	if _, err := p.Commit(t.Context(), want); err == nil {
		t.Error("the outdated file was stored")
	}
	wantDir(t, filepath.Join(m.Dest, "name"))
}
