//go:build long && unix

package track

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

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
	wantMirror(t, src, dst, "--archive --adopt", 0, "dir/link->same dir/same=x f=new f.changed-1=old mine=x", "adopted 2 files", "keeping mine")
	check.NoError(t, os.RemoveAll(src+"/dir"))
	check.NoError(t, os.Chtimes(src+"/f", time.Time{}, time.Unix(1e6, 0)))
	wantMirror(t, src, dst, "--archive", 0, "f=new f.changed-1=old mine=x")
	check.Equal(t, "the directory", hosttest.Mode(dst+"/dir"), hosttest.Gone)
	check.Equal(t, "the new time", check.Must(os.Stat(dst+"/f")).ModTime().Unix(), 1e6)
}

func TestTrackRenamesWhatIsInTheWay(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	hosttest.WriteFiles(t, src, "d/f", "f")
	hosttest.WriteFiles(t, dst, "d", "f/mine")
	wantMirror(t, src, dst, "", 0, "d/f=d/f d.changed-1=d f=f f.changed-1/mine=f/mine", "to=d.changed-1", "to=f.changed-1")
}

// An excluded name is never moved, so its directory stays in the way.
func TestTrackOnceListsWhatItCannotCopy(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	hosttest.WriteFiles(t, src, "e", "f", "g")
	hosttest.WriteFiles(t, dst, "e/mine", "f/mine")
	wantMirror(t, src, dst, "--exclude mine", 1, "e/mine=e/mine f/mine=f/mine g=g", "FAILED    f", "could not copy 2 files to "+dst+": e, f;")
}

func TestTheTimeLimitDoesNotEndAnAdoption(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	hosttest.WriteFiles(t, src, "f")
	hosttest.WriteFiles(t, dst, "f")
	code, stdout, _ := clitest.Execute(t, "", "track", src, dst, "--adopt", "--for", "1ns")
	check.Equal(t, "the exit code", code, 0)
	check.Equal(t, "the adoption in "+stdout, strings.Contains(stdout, "adopted 1 file"), true)
}

func TestAnAdoptionChangesNoOtherNameOfAFile(t *testing.T) {
	t.Parallel()
	src, dst, snapshot := t.TempDir(), t.TempDir(), t.TempDir()
	for _, dir := range []string{src, dst} {
		hosttest.WriteFiles(t, dir, "mode", "time")
	}
	hosttest.Chmod(t, src+"/mode", 0o700)
	check.NoError(t, os.Chtimes(src+"/time", time.Time{}, time.Unix(1e9, 0)))
	for _, name := range []string{"/mode", "/time"} {
		check.NoError(t, os.Link(dst+name, snapshot+name))
	}
	mode, written := hosttest.Mode(snapshot+"/mode"), check.Must(os.Stat(snapshot+"/time")).ModTime()
	clitest.TrackOnce(t, 0, src, dst, "--archive", "--adopt")
	clitest.TrackOnce(t, 0, src, dst, "--archive")
	check.Equal(t, "the mode of the copy", hosttest.Mode(dst+"/mode"), "-rwx------")
	check.Equal(t, "the mode of its other name", hosttest.Mode(snapshot+"/mode"), mode)
	check.Equal(t, "the time of the other name", check.Must(os.Stat(snapshot+"/time")).ModTime(), written)
}
