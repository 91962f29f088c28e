//go:build unix

package files

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/testfiles"
)

func TestTrackPreservesModes(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), filepath.Join(t.TempDir(), "made")
	for name, mode := range map[string]fs.FileMode{"ssh/id": 0o600, "run": fs.ModeSetuid | 0o777, "frozen/object": 0o444} {
		testfiles.Write(t, filepath.Join(src, name), "x")
		testfiles.Chmod(t, filepath.Join(src, name), mode)
	}
	testfiles.Mkdir(t, filepath.Join(src, "refs", "tags"), fs.ModeSticky|0o777)
	testfiles.Chmod(t, filepath.Join(src, "frozen"), 0o555)
	defer testfiles.Chmod(t, filepath.Join(src, "frozen"), 0o700)
	testfiles.Chmod(t, src, 0o750)
	r := clitest.Start(t, nil, "track", src, dst)
	for _, name := range []string{"ssh/id", "run", "frozen/object"} {
		r.Want("DELIVERED " + name)
	}
	testfiles.WantModes(t, dst, map[string]string{
		".": "drwxr-x---", "ssh": "drwx------", "ssh/id": "-rw-------", "run": "-rwxrwxrwx",
		"frozen": "drwxr-xr-x", "frozen/object": "-rw-r--r--", "refs": "drwx------", "refs/tags": "drwxrwxrwx",
	})

	testfiles.Chmod(t, filepath.Join(src, "run"), 0o700)
	testfiles.Chmod(t, filepath.Join(src, "ssh"), 0o750)
	testfiles.Chmod(t, src, 0o700)
	testfiles.AwaitMode(t, filepath.Join(dst, "run"), "-rwx------")
	testfiles.AwaitMode(t, filepath.Join(dst, "ssh"), "drwxr-x---")
	testfiles.AwaitMode(t, dst, "drwx------")
	r.Interrupt()
	if n := strings.Count(r.Stdout.String(), "DELIVERED"); n != 3 {
		t.Errorf("a change of mode was reported as a delivery:\n%s", r.Stdout)
	}

	// A restart repairs the copies of release 0.4.0, which had the default modes.
	testfiles.Chmod(t, filepath.Join(dst, "ssh", "id"), 0o644)
	clitest.Start(t, nil, "track", src, dst)
	testfiles.AwaitMode(t, filepath.Join(dst, "ssh", "id"), "-rw-------")
}

func TestTrackMirrorsEmptyDirectories(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	testfiles.Write(t, filepath.Join(src, "emptied", "file"), "x")
	testfiles.Write(t, filepath.Join(src, "replaced"), "x")
	for _, dir := range []string{filepath.Join(src, "removed", "inner"), filepath.Join(src, "later"), filepath.Join(dst, "own")} {
		testfiles.Mkdir(t, dir, 0o700)
	}
	r := clitest.Start(t, nil, "track", src, dst)
	r.Want("DELIVERED emptied/file")
	r.Want("DELIVERED replaced")
	remove := func(name string) error { return os.RemoveAll(filepath.Join(src, name)) }
	if err := errors.Join(remove("emptied/file"), remove("removed"), remove("replaced")); err != nil {
		t.Fatal(err)
	}
	testfiles.Mkdir(t, filepath.Join(src, "replaced", "inner"), 0o750)
	r.Want("RETRACTED emptied/file")
	testfiles.AwaitMode(t, filepath.Join(dst, "replaced", "inner"), "drwxr-x---")
	testfiles.AwaitMode(t, filepath.Join(dst, "removed"), testfiles.Gone)
	r.Interrupt()

	if err := remove("later"); err != nil {
		t.Fatal(err)
	}
	clitest.Start(t, nil, "track", src, dst)
	testfiles.AwaitMode(t, filepath.Join(dst, "later"), testfiles.Gone)
	testfiles.WantModes(t, dst, map[string]string{"emptied": "drwx------", "own": "drwx------"})
}
