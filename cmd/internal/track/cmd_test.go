package track

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func wantWarning(t *testing.T, c *clitest.Command, text string) {
	t.Helper()
	if !c.Stderr.Await(text) {
		t.Errorf("%q is missing in:\n%s", text, c.Stderr)
	}
}

func TestTrackCopiesChanges(t *testing.T) {
	long.Only(t)
	t.Parallel()
	src, dst := t.TempDir(), filepath.Join(t.TempDir(), "made")
	hosttest.WriteFile(t, filepath.Join(src, "a", "one"), "first")
	hosttest.WriteFile(t, filepath.Join(src, "two"), "second")
	hosttest.WriteFile(t, filepath.Join(src, "empty"), "")
	r := clitest.Start(t, nil, "track", src, dst)
	r.Want(" READY     " + dst + " mirrors " + src + "\n")
	hosttest.AwaitFile(t, filepath.Join(dst, "a", "one"), "first")
	hosttest.AwaitFile(t, filepath.Join(dst, "two"), "second")
	hosttest.AwaitFile(t, filepath.Join(dst, "empty"), "")
	r.Want(" DELIVERED a/one 5 bytes\n")
	hosttest.WriteFile(t, filepath.Join(src, "a", "one"), "1")
	hosttest.WriteFile(t, filepath.Join(dst, "own"), "stays")
	if err := os.Remove(filepath.Join(src, "two")); err != nil {
		t.Fatal(err)
	}
	hosttest.AwaitFile(t, filepath.Join(dst, "a", "one"), "1")
	hosttest.AwaitFile(t, filepath.Join(dst, "two"), hosttest.Gone)
	r.Want(" RETRACTED two\n")
	if code := r.Interrupt(); code != cli.ExitOK {
		t.Fatalf("interrupted: exit code %d, stderr %q", code, r.Stderr)
	}

	// Changes while no program tracks the directory.
	if err := os.Remove(filepath.Join(src, "a", "one")); err != nil {
		t.Fatal(err)
	}
	hosttest.WriteFile(t, filepath.Join(src, "three"), "third")
	r = clitest.Start(t, nil, "track", src, dst, "--json")
	r.Want(`"type":"READY"`)
	hosttest.AwaitFile(t, filepath.Join(dst, "a", "one"), hosttest.Gone)
	hosttest.AwaitFile(t, filepath.Join(dst, "three"), "third")
	r.Want(`"file":"three","path":"` + filepath.Join(dst, "three") + `","size":5,`)
	if code := r.Interrupt(); code != cli.ExitOK {
		t.Errorf("interrupted: exit code %d, stderr %q", code, r.Stderr)
	}
	if strings.Contains(r.Stdout.String(), `"file":"empty"`) {
		t.Errorf("what was there came again:\n%s", r.Stdout)
	}
	hosttest.AwaitFile(t, filepath.Join(dst, "own"), "stays")
}

func TestTrackRestoresAJustRemovedCopy(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	hosttest.WriteFile(t, filepath.Join(src, "removed"), "1")
	hosttest.WriteFile(t, filepath.Join(src, "changed"), "2")
	r := clitest.Start(t, nil, "track", src, dst)
	hosttest.AwaitFile(t, filepath.Join(dst, "removed"), "1")
	hosttest.AwaitFile(t, filepath.Join(dst, "changed"), "2")
	r.Interrupt()
	if err := os.Remove(filepath.Join(dst, "removed")); err != nil {
		t.Fatal(err)
	}
	hosttest.WriteFile(t, filepath.Join(dst, "changed"), "other")
	r = clitest.Start(t, nil, "track", src, dst)
	hosttest.AwaitFile(t, filepath.Join(dst, "removed"), "1")
	hosttest.AwaitFile(t, filepath.Join(dst, "changed"), "2")
	r.Interrupt()
}

// Hidden files and files that end in .ln are copied too.
func TestTrackCopiesHiddenFiles(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	hosttest.WriteFile(t, filepath.Join(src, ".env"), "secret")
	hosttest.WriteFile(t, filepath.Join(src, "x.ln"), "text")
	clitest.Start(t, nil, "track", src, dst)
	hosttest.AwaitFile(t, filepath.Join(dst, ".env"), "secret")
	hosttest.AwaitFile(t, filepath.Join(dst, "x.ln"), "text")
}

// track follows the directories that are now at SRC and DST, even if they replace others.
func TestTrackNoticesReplacedDirectories(t *testing.T) {
	long.Only(t)
	t.Parallel()
	if runtime.GOOS == "windows" {
		t.Skip("Windows moves no folder that is open")
	}
	dir := t.TempDir()
	src, dst := filepath.Join(dir, "src"), filepath.Join(dir, "dst")
	hosttest.WriteFile(t, filepath.Join(src, "one"), "1")
	r := clitest.Start(t, nil, "track", src, dst)
	r.Want("DELIVERED one")

	hosttest.WriteFile(t, filepath.Join(dir, "new", "two"), "2")
	if err := errors.Join(os.Rename(src, src+".old"), os.Rename(filepath.Join(dir, "new"), src)); err != nil {
		t.Fatal(err)
	}
	hosttest.AwaitFile(t, filepath.Join(dst, "two"), "2")
	hosttest.AwaitFile(t, filepath.Join(dst, "one"), "1") // track doesn't restart, so it deletes nothing
	wantWarning(t, r, "keeping one, which the source lacks")

	if err := os.Rename(dst, dst+".old"); err != nil {
		t.Fatal(err)
	}
	hosttest.AwaitFile(t, filepath.Join(dst, "two"), "2")
	r.Interrupt()
}

func TestTrackLeavesItsSourceAlone(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	hosttest.WriteFile(t, filepath.Join(src, "f"), "x")
	r := clitest.Start(t, nil, "track", "--read-only", src, dst)
	hosttest.AwaitFile(t, filepath.Join(dst, "f"), "x")
	r.Interrupt()
	if left, err := os.ReadDir(src); err != nil || len(left) != 1 {
		t.Errorf("%v, %v", left, err)
	}
}

func TestTrackRejectsBadArguments(t *testing.T) {
	dir := t.TempDir()
	file := clitest.WriteFile(t, "file", "x")
	inner := filepath.Join(dir, "inner")
	for _, tt := range []struct {
		args []string
		code int
		says string
	}{
		{[]string{filepath.Join(dir, "none"), t.TempDir()}, cli.ExitFailure, "none"},
		{[]string{file, t.TempDir()}, cli.ExitFailure, "is not a directory"},
		{[]string{t.TempDir(), file}, cli.ExitFailure, file},
		{[]string{dir, inner}, cli.ExitUsage, "must not be inside each other"},
		{[]string{inner, dir}, cli.ExitUsage, "must not be inside each other"},
		{[]string{dir, dir}, cli.ExitUsage, "must not be inside each other"},
		{[]string{dir, t.TempDir(), "--exact"}, cli.ExitUsage, "--exact needs --mirror"},
		{[]string{dir}, cli.ExitUsage, "expects SRC DST"},
		{[]string{dir, t.TempDir(), "--for", "-1s"}, cli.ExitUsage, "must not be negative"},
	} {
		code, _, stderr := clitest.Execute(t, "", append([]string{"track"}, tt.args...)...)
		if code != tt.code || !strings.Contains(stderr, tt.says) {
			t.Errorf("%q: exit code %d, want %d; stderr %q", tt.args, code, tt.code, stderr)
		}
	}
}
