//go:build unix

package publish

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// A mirrorLab is a source with the files a, b and d/c, and the receiver "lab".
type mirrorLab struct {
	*testing.T
	port, src, copy string
	receiver        *clitest.Command
}

func newMirrorLab(t *testing.T, flags ...string) *mirrorLab {
	t.Parallel()
	l := &mirrorLab{T: t, port: clitest.Port(t), src: t.TempDir() + "/tree", copy: t.TempDir() + "/tree"}
	hosttest.WriteFiles(t, l.src, "a", "b", "d/c")
	l.receiver = clitest.StartReceiver(t, l.port, filepath.Dir(l.copy), "lab", flags...)
	return l
}

func (l *mirrorLab) publish(flags string, code int, texts ...string) {
	l.Helper()
	clitest.WantPublish(l.T, l.port, append([]string{l.src, "--name=sender", "--wait=1m"}, strings.Fields(flags)...), code, texts...)
}

func (l *mirrorLab) remove(names ...string) {
	for _, name := range names {
		check.NoError(l, os.RemoveAll(filepath.Join(l.src, name)))
	}
}

func (l *mirrorLab) want(tree string) {
	l.Helper()
	check.Equal(l, "the copy", hosttest.Tree(l.T, l.copy), tree)
}

func TestMirrorSetsAsideOnlyWhatItHasNotSeen(t *testing.T) {
	l := newMirrorLab(t, "--archive")
	l.publish("--archive", 0)
	l.remove("b")
	l.publish("--mirror", 0, "1 deleted")
	l.remove("d")
	l.publish("--mirror --json", 0, `"deleted_files":1`)
	l.want("a=a")
	l.wantAside("b=b")
	hosttest.AwaitMode(t, l.copy+"/d", hosttest.Gone)
	l.remove("a")
	hosttest.Mkdir(t, l.src+"/lost+found", 0o700)
	l.publish("--mirror", 1, "is empty, so --mirror deletes nothing")
	l.want("a=a")
}

func TestMirrorNeedsTheReceiversConsent(t *testing.T) {
	long.Only(t)
	l := newMirrorLab(t)
	for _, flag := range []string{"", "--expect=lab", "--to=lab"} {
		l.publish("--mirror "+flag, 1, "--mirror needs zyre receive --archive")
		check.Equal(t, "the copy", hosttest.Mode(l.copy), hosttest.Gone)
	}
}

func TestMirrorOfACopyInUse(t *testing.T) {
	long.Only(t)
	l := newMirrorLab(t, "--archive", "--overwrite")
	l.publish("--mirror", 0)
	hosttest.WriteFiles(t, l.src, "new", "out/x", "same")
	hosttest.WriteFiles(t, l.copy, "same")
	for _, name := range []string{"new", "out", "b", "d/c"} {
		hosttest.WriteFile(t, l.copy+"/"+name, "mine")
	}
	l.remove("b")
	l.publish("--archive --expect=lab --exclude=d --exclude=out", 1, "did not come from this sender")
	l.publish("--mirror --expect=lab", 0, "keeping tree/b, which the source lacks")
	l.remove("same")
	l.publish("--mirror --expect=lab", 0)
	l.want("a=a b=mine d/c=d/c new=new out/x=out/x same=same")
	aside := check.Must(filepath.Glob(filepath.Dir(l.copy) + "/.filemq/aside/*/tree/*"))
	check.Equal(t, "the number of files that were moved aside", len(aside), 2)
	for _, path := range aside {
		clitest.WantFile(t, path, "mine")
	}
}

// The sender knows the digests of all these files, so only the comparison can find what differs.
func TestMirrorRepairsTheCopiesOfUnchangedFiles(t *testing.T) {
	long.Only(t)
	l := newMirrorLab(t, "--archive", "--overwrite")
	hosttest.WriteFiles(t, l.src, "mode", "time")
	hosttest.Chmod(t, l.src+"/mode", 0o600)
	l.publish("--mirror", 0)
	l.publish("--mirror", 0, "sent 0 times, 5 had it already")

	modTime := func(path string) time.Time { return check.Must(os.Stat(path)).ModTime() }
	hosttest.WriteFile(t, l.copy+"/b", "x")
	check.NoError(t, os.Chtimes(l.copy+"/b", time.Time{}, modTime(l.src+"/b")))
	check.NoError(t, os.Chtimes(l.copy+"/time", time.Time{}, time.Unix(1e9, 0)))
	check.NoError(t, os.Remove(l.copy+"/d/c"))
	hosttest.Chmod(t, l.copy+"/mode", 0o644)
	l.publish("--mirror --expect=lab", 0, "has 5 files")
	l.want("a=a b=b d/c=d/c mode=mode time=time")
	hosttest.AwaitMode(t, l.copy+"/mode", hosttest.Mode(l.src+"/mode"))
	check.Eventually(t, "the time is restored", func() bool { return modTime(l.copy + "/time").Equal(modTime(l.src + "/time")) })

	hosttest.Chmod(t, l.src+"/d", 0o700)
	hosttest.WriteFile(t, l.src+"/b", "y")
	check.NoError(t, os.Chtimes(l.src+"/b", time.Time{}, modTime(l.copy+"/b")))
	l.publish("--mirror", 0)
	hosttest.AwaitMode(t, l.copy+"/d", hosttest.Mode(l.src+"/d"))
	hosttest.AwaitFile(t, l.copy+"/b", "y")
}

func TestStandingMirrorFollowsItsSource(t *testing.T) {
	long.Only(t)
	l := newMirrorLab(t, "--archive")
	l.publish("--mirror", 0)
	l.remove("b")
	p := clitest.Start(t, nil, clitest.OnLoopback(l.port, "publish", l.src, "--name=sender", "--mirror", "--stay")...)
	hosttest.AwaitFile(t, l.copy+"/b", hosttest.Gone)
	hosttest.WriteFiles(t, l.src, "b") // The receiver may have listed it when it subscribed.
	hosttest.AwaitFile(t, l.copy+"/b", "b")

	check.NoError(t, os.Rename(l.src+"/d", l.src+"/e"))
	hosttest.WriteFiles(t, l.src, "d")
	hosttest.AwaitFile(t, l.copy+"/e/c", "d/c")
	hosttest.AwaitFile(t, l.copy+"/d", "d")

	check.NoError(t, os.Rename(l.src, l.src+".away"))
	hosttest.Mkdir(t, l.src, 0o755)
	check.Equal(t, "it pauses", p.Stderr.Await("publishing is paused"), true)
	l.receiver.Interrupt()
	l.want("a=a b=b d=d e/c=d/c")
	hosttest.WriteFile(t, l.src+"/a", "new")
	clitest.StartReceiver(t, l.port, filepath.Dir(l.copy), "lab", "--archive")
	hosttest.AwaitFile(t, l.copy+"/a", "new")
	check.Equal(t, "it reports that", p.Stderr.Await("has resumed"), true)
	hosttest.AwaitMode(t, l.copy+"/e", hosttest.Gone)
	clitest.WantEnd(t, p, p.Interrupt(), 0)
}
