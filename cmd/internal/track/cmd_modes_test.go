//go:build long && unix

package track

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestTrackPreservesModes(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), filepath.Join(t.TempDir(), "made")
	for name, mode := range map[string]fs.FileMode{"ssh/id": 0o600, "run": fs.ModeSetuid | 0o777, "frozen/object": 0o444} {
		hosttest.WriteFile(t, filepath.Join(src, name), "x")
		hosttest.Chmod(t, filepath.Join(src, name), mode)
	}
	hosttest.Mkdir(t, filepath.Join(src, "refs", "tags"), fs.ModeSticky|0o777)
	hosttest.Chmod(t, filepath.Join(src, "frozen"), 0o555)
	defer hosttest.Chmod(t, filepath.Join(src, "frozen"), 0o700)
	hosttest.Chmod(t, src, 0o750)
	r := clitest.Start(t, nil, "track", src, dst)
	for _, name := range []string{"ssh/id", "run", "frozen/object"} {
		r.Want("DELIVERED " + name)
	}
	hosttest.WantModes(t, dst, map[string]string{
		".": "drwxr-x---", "ssh": "drwx------", "ssh/id": "-rw-------", "run": "-rwxrwxrwx",
		"frozen": "drwxr-xr-x", "frozen/object": "-rw-r--r--", "refs": "drwx------", "refs/tags": "drwxrwxrwx",
	})

	hosttest.Chmod(t, filepath.Join(src, "run"), 0o700)
	hosttest.Chmod(t, filepath.Join(src, "ssh"), 0o750)
	hosttest.Chmod(t, src, 0o700)
	hosttest.AwaitMode(t, filepath.Join(dst, "run"), "-rwx------")
	hosttest.AwaitMode(t, filepath.Join(dst, "ssh"), "drwxr-x---")
	hosttest.AwaitMode(t, dst, "drwx------")
	r.Interrupt()
	if n := strings.Count(r.Stdout.String(), "DELIVERED"); n != 3 {
		t.Errorf("a change of mode was reported as a delivery:\n%s", r.Stdout)
	}

	// A restart repairs the copies of release 0.4.0, which had the default modes.
	hosttest.Chmod(t, filepath.Join(dst, "ssh", "id"), 0o644)
	clitest.Start(t, nil, "track", src, dst)
	hosttest.AwaitMode(t, filepath.Join(dst, "ssh", "id"), "-rw-------")
}

func TestTrackMirrorsEmptyDirectories(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	hosttest.WriteFile(t, filepath.Join(src, "emptied", "file"), "x")
	hosttest.WriteFile(t, filepath.Join(src, "replaced"), "x")
	for _, dir := range []string{filepath.Join(src, "removed", "inner"), filepath.Join(src, "later"), filepath.Join(dst, "own")} {
		hosttest.Mkdir(t, dir, 0o700)
	}
	r := clitest.Start(t, nil, "track", src, dst)
	r.Want("DELIVERED emptied/file")
	r.Want("DELIVERED replaced")
	remove := func(name string) error { return os.RemoveAll(filepath.Join(src, name)) }
	if err := errors.Join(remove("emptied/file"), remove("removed"), remove("replaced")); err != nil {
		t.Fatal(err)
	}
	hosttest.Mkdir(t, filepath.Join(src, "replaced", "inner"), 0o750)
	r.Want("RETRACTED emptied/file")
	hosttest.AwaitMode(t, filepath.Join(dst, "replaced", "inner"), "drwxr-x---")
	hosttest.AwaitMode(t, filepath.Join(dst, "removed"), hosttest.Gone)
	r.Interrupt()

	if err := remove("later"); err != nil {
		t.Fatal(err)
	}
	clitest.Start(t, nil, "track", src, dst)
	hosttest.AwaitMode(t, filepath.Join(dst, "later"), hosttest.Gone)
	hosttest.WantModes(t, dst, map[string]string{"emptied": "drwx------", "own": "drwx------"})
}

func TestTrackLeavesAnIdenticalFileOfTheUserReadOnly(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	for dir, mode := range map[string]fs.FileMode{src: 0o640, dst: 0o444} {
		hosttest.WriteFile(t, filepath.Join(dir, "same"), "x")
		hosttest.Chmod(t, filepath.Join(dir, "same"), mode)
	}
	clitest.TrackOnce(t, 0, src, dst)
	hosttest.WantModes(t, dst, map[string]string{"same": "-r--r-----"})
}

func TestTrackTakesOverNoDirectoryOfTheUser(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	for _, name := range []string{"empty", "private"} {
		hosttest.Mkdir(t, filepath.Join(src, name), 0o755)
		hosttest.Mkdir(t, filepath.Join(dst, name), 0o700)
	}
	hosttest.WriteFile(t, filepath.Join(src, "private", "file"), "x")
	clitest.TrackOnce(t, 0, src, dst)
	check.NoError(t, os.Remove(filepath.Join(src, "empty")))
	clitest.TrackOnce(t, 0, src, dst)
	hosttest.WantModes(t, dst, map[string]string{"empty": "drwx------", "private": "drwx------"})

	// Release 0.4.0 did not record directories, so those with copies count as the mirror's.
	check.NoError(t, os.Remove(filepath.Join(dst, ".filemq", "directories")))
	clitest.TrackOnce(t, 0, src, dst)
	hosttest.WantModes(t, dst, map[string]string{"empty": "drwx------", "private": "drwxr-xr-x"})
}

func TestTrackDeletesOnlyItsOwnDirectories(t *testing.T) {
	t.Parallel()
	for _, isInherited := range []bool{false, true} {
		src, dst := t.TempDir(), t.TempDir()
		track := func() {
			t.Helper()
			if code, _, stderr := clitest.Execute(t, "", "track", src, dst, "--for", "1ms"); code != 0 {
				t.Fatalf("exit code %d: %s", code, stderr)
			}
		}
		hosttest.Mkdir(t, filepath.Join(dst, "top"), 0o700)
		hosttest.WriteFile(t, filepath.Join(src, "top", "copied", "file"), "x")
		track()
		if isInherited { // as in a mirror of release 0.4.0
			check.NoError(t, os.Remove(filepath.Join(dst, ".filemq", "directories")))
		}
		check.NoError(t, os.RemoveAll(filepath.Join(src, "top")))
		track()
		for name, stays := range map[string]bool{"top": !isInherited, "top/copied": false} {
			if _, err := os.Stat(filepath.Join(dst, name)); (err == nil) != stays {
				t.Errorf("inherited: %v: %s should stay: %v, but Stat returns %v", isInherited, name, stays, err)
			}
		}
	}
}
