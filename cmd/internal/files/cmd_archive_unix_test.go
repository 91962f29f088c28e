//go:build unix

package files

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// wantMirror runs track --once, and checks the exit code, the copy, and that it has printed these texts.
func wantMirror(t *testing.T, src, dst, flags string, code int, tree string, texts ...string) {
	t.Helper()
	c := clitest.Start(t, nil, append([]string{"track", src, dst, "--once"}, strings.Fields(flags)...)...)
	wantEnd(t, c, c.Exit(), code, texts...)
	check.Equal(t, "the copy after "+flags, hosttest.Tree(t, dst), tree)
}

func TestDroppingAFlagOfTrackDeletesNothing(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	hosttest.WriteFile(t, src+"/cache/f", "x")
	hosttest.Symlink(t, "/etc", src+"/link")
	wantMirror(t, src, dst, "--archive --json", 0, "cache/f=x link->/etc", `"link":true`)
	check.NoError(t, os.RemoveAll(src+"/cache"))
	wantMirror(t, src, dst, "--exclude cache", 0, "cache/f=x link->/etc", "skipped 1 symbolic link: pass --archive")
	wantMirror(t, src, dst, "--archive", 0, "link->/etc")
	check.NoError(t, os.Remove(src+"/link"))
	hosttest.WriteFile(t, src+"/link", "x")
	wantMirror(t, src, dst, "", 0, "link=x")
}

func TestTrackAdoptsOnlyIdenticalFiles(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	for dir, text := range map[string]string{src: "new", dst: "old"} {
		hosttest.WriteFile(t, dir+"/dir/same", "x")
		hosttest.Symlink(t, "same", dir+"/dir/link")
		hosttest.WriteFile(t, dir+"/f", text)
	}
	hosttest.WriteFile(t, dst+"/mine", "x")
	wantMirror(t, src, dst, "--archive --adopt", 0, "dir/link->same dir/same=x f=new f.changed-1=old mine=x", "adopted 2 files", "files=mine")
	check.NoError(t, os.RemoveAll(src+"/dir"))
	check.NoError(t, os.Chtimes(src+"/f", time.Time{}, time.Unix(1e6, 0)))
	wantMirror(t, src, dst, "--archive", 0, "f=new f.changed-1=old mine=x")
	check.Equal(t, "the directory", hosttest.Mode(dst+"/dir"), hosttest.Gone)
	check.Equal(t, "the new time", check.Must(os.Stat(dst+"/f")).ModTime().Unix(), 1e6)
}

func TestTrackOnceGivesUp(t *testing.T) {
	long.Only(t)
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	hosttest.WriteFile(t, src+"/f", "x")
	hosttest.WriteFile(t, dst+"/f/mine", "x")
	wantMirror(t, src, dst, "", 1, "f/mine=x", "could not copy 1 file")
}

func TestNoCommandRunsForALink(t *testing.T) {
	t.Parallel()
	src, inbox, port := t.TempDir(), t.TempDir(), clitest.Port(t)
	hosttest.WriteFile(t, src+"/f", "x")
	hosttest.Symlink(t, "f", src+"/link")
	receive := clitest.OnLoopback(port, "receive", inbox, "--archive", "--name", "nas")
	for _, runs := range []int{1, 0} {
		nas := clitest.Start(t, nil, append(receive, "--", "true")...)
		wantPublish(t, port, []string{src, "--archive", "--expect", "nas"}, 0)
		nas.Interrupt()
		check.Equal(t, "commands", strings.Count(nas.Stdout.String(), "COMMAND"), runs)
		check.Equal(t, "a warning about the link", strings.Contains(nas.Stderr.String(), "/link"), false)
	}
}

func TestAnArchiveInboxMustNotHoldSettings(t *testing.T) {
	home, other := hosttest.NewHome(t), t.TempDir()
	hosttest.Symlink(t, other, home+"/.linked")
	hosttest.Symlink(t, home, other+"/home")
	t.Chdir(home)
	for _, dir := range []string{"keys", home, ".", "..", "/", "new/..", ".ssh", ".new/inbox/", ".linked/x", other + "/home", other + "/home/.ssh"} {
		check.Equal(t, dir+" is refused", checkArchiveInbox(dir, "keys/roster") != nil, true)
	}
	for _, dir := range []string{"inbox", home + "/a/b", other + "/.inbox"} {
		check.NoError(t, checkArchiveInbox(dir, ""))
	}
}

func TestAServerCountsWhatItSkips(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	hosttest.WriteFile(t, dir+"/.git/HEAD", "x")
	hosttest.Symlink(t, "a", dir+"/b")
	server := clitest.Start(t, nil, "filemq", "server", "--bind", "tcp://127.0.0.1:*", "--publish", dir)
	check.Equal(t, "the warning", server.Stderr.Await("skipped 1 hidden name, 1 symbolic link: to copy a whole tree"), true)
	server.Interrupt()
}
