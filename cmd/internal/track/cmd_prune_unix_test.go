//go:build unix

package track

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// wantMirror runs track --once, and checks the exit code, the copy, and that it has printed these texts.
func wantMirror(t *testing.T, src, dst, flags string, code int, tree string, texts ...string) {
	t.Helper()
	c := clitest.Start(t, nil, append([]string{"track", src, dst, "--once"}, strings.Fields(flags)...)...)
	clitest.WantEnd(t, c, c.Exit(), code, texts...)
	check.Equal(t, "the copy after "+flags, hosttest.Tree(t, dst), tree)
}

func mirrorOnce(t *testing.T, src, dst string, code int, texts ...string) {
	t.Helper()
	c := clitest.Start(t, nil, "track", src, dst, "--mirror", "--once")
	clitest.WantEnd(t, c, c.Exit(), code, texts...)
}

func TestMirrorNeedsNoStateInItsSource(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	hosttest.WriteFiles(t, src, "a", "d/edited", "d/gone")
	mirrorOnce(t, src, dst, 0)
	check.Equal(t, "the state in the source", hosttest.Mode(src+"/.filemq"), hosttest.Gone)
	hosttest.WriteFile(t, dst+"/d/edited", "mine")
	check.NoError(t, os.RemoveAll(src+"/d"))
	mirrorOnce(t, src, dst, 0, "RETRACTED d/gone", "deleted 1 file", "keeping d/edited")
	check.NoError(t, os.Remove(src+"/a"))
	mirrorOnce(t, src, dst, 1, "is empty")
	check.Equal(t, "the copy", hosttest.Tree(t, dst), "a=a d/edited=mine")
}

func TestOnceNoticesASingleChangeInASettledTree(t *testing.T) {
	t.Parallel()
	long.Only(t)
	for name, c := range map[string]struct {
		change func(t *testing.T, src, dst string)
		code   int
		text   string
		tree   string
	}{
		"nothing":          {func(*testing.T, string, string) {}, 0, "deleted 0 files", "d/a=d/a"},
		"new file":         {func(t *testing.T, src, _ string) { hosttest.WriteFiles(t, src, "d/b") }, 0, "d/b", "d/a=d/a d/b=d/b"},
		"removed copy":     {func(t *testing.T, _, dst string) { remove(t, dst+"/d/a") }, 0, "d/a", "d/a=d/a"},
		"unsupported file": {func(t *testing.T, src, _ string) { hosttest.WriteFiles(t, src, "d/\x01") }, 1, "could not copy 1 file", "d/a=d/a"},
		"forgotten copy":   {func(t *testing.T, _, dst string) { remove(t, dst+"/d/a", dst+"/.filemq/journal") }, 0, "d/a", "d/a=d/a"},
		"unsupported directory": {
			func(t *testing.T, src, _ string) { hosttest.WriteFiles(t, src, "\x01/b") }, 1, "could not copy 1 file", "d/a=d/a",
		},
		"blocked directory": {func(t *testing.T, src, dst string) {
			check.NoError(t, os.Mkdir(src+"/e", 0o755))
			hosttest.WriteFile(t, dst+"/e", "mine")
		}, 0, "to=e.changed-1", "d/a=d/a e.changed-1=mine"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			src, dst := t.TempDir(), t.TempDir()
			hosttest.WriteFiles(t, src, "d/a")
			mirrorOnce(t, src, dst, 0)
			mirrorOnce(t, src, dst, 0)
			c.change(t, src, dst)
			mirrorOnce(t, src, dst, c.code, c.text)
			check.Equal(t, "the copy", hosttest.Tree(t, dst), c.tree)
		})
	}
}

// A daemon records these changes of the copies, so the next run finds both trees as their journals describe them.
func TestOnceRepairsCopiesWhoseChangesAreInTheJournal(t *testing.T) {
	t.Parallel()
	long.Only(t)
	src, dst := t.TempDir(), t.TempDir()
	hosttest.WriteFiles(t, src, "mode", "time")
	mirrorOnce(t, src, dst, 0)
	hosttest.Chmod(t, dst+"/mode", 0o777)
	check.NoError(t, os.Chtimes(dst+"/time", time.Time{}, time.Unix(1e9, 0)))
	store := check.Must(filestore.Open(filestore.Config{Dir: dst, Quiet: -1}))
	check.NoError(t, errors.Join(store.Settle(t.Context()), store.Close()))
	mirrorOnce(t, src, dst, 0)
	check.Equal(t, "the mode", hosttest.Mode(dst+"/mode"), hosttest.Mode(src+"/mode"))
	check.Equal(t, "the time", check.Must(os.Stat(dst+"/time")).ModTime(), check.Must(os.Stat(src+"/time")).ModTime())
}

func TestMirrorPausesWhileItsSourceIsEmpty(t *testing.T) {
	t.Parallel()
	long.Only(t)
	src, dst := t.TempDir(), t.TempDir()
	c := clitest.Start(t, nil, "track", src, dst, "--mirror")
	check.Equal(t, "it waits", c.Stderr.Await("copying is paused"), true)
	hosttest.WriteFiles(t, src, "a")
	hosttest.AwaitFile(t, dst+"/a", "a")
	check.NoError(t, os.Remove(src+"/a"))
	check.Equal(t, "it pauses", c.Stderr.Await("deletions are paused"), true)
	clitest.WantFile(t, dst+"/a", "a")
	hosttest.WriteFiles(t, src, "b")
	hosttest.AwaitFile(t, dst+"/a", hosttest.Gone)
	clitest.WantEnd(t, c, c.Interrupt(), 0)
}

func TestMirrorKeepsExcludedCopiesAndThoseOfAnotherSource(t *testing.T) {
	t.Parallel()
	long.Only(t)
	src, other, dst := t.TempDir()+"/app", t.TempDir(), t.TempDir()
	hosttest.WriteFiles(t, src, "a", "app/cache")
	mirrorOnce(t, src, dst, 0)
	check.NoError(t, os.RemoveAll(src+"/app"))
	clitest.TrackOnce(t, 0, src, dst, "--mirror", "--exclude=app/cache")
	hosttest.WriteFiles(t, other, "app")
	mirrorOnce(t, other, dst, 1)
	check.Equal(t, "the copy", hosttest.Tree(t, dst), "a=a app/cache=app/cache")
}
