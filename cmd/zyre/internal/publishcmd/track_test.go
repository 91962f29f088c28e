package publishcmd

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// becomes waits until a file has this content. The content "-" means that the file is gone.
func becomes(t *testing.T, path, want string) {
	t.Helper()
	late := time.After(clitest.Timeout)
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for {
		got, err := os.ReadFile(path)
		if want == "-" && errors.Is(err, fs.ErrNotExist) || err == nil && string(got) == want {
			return
		}
		select {
		case <-tick.C:
		case <-late:
			t.Fatalf("%s has %.40q, want %.40q: %v", path, got, want, err)
		}
	}
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestTrackFollows(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), filepath.Join(t.TempDir(), "made")
	write(t, filepath.Join(src, "a", "one"), "first")
	write(t, filepath.Join(src, "two"), "second")
	write(t, filepath.Join(src, "empty"), "")
	r := clitest.Start(t, nil, "track", src, dst)
	r.Want(" READY     " + dst + " follows " + src + "\n")
	becomes(t, filepath.Join(dst, "a", "one"), "first")
	becomes(t, filepath.Join(dst, "two"), "second")
	becomes(t, filepath.Join(dst, "empty"), "")
	r.Want(" DELIVERED a/one 5 bytes\n")
	write(t, filepath.Join(src, "a", "one"), "1")
	write(t, filepath.Join(dst, "own"), "stays")
	if err := os.Remove(filepath.Join(src, "two")); err != nil {
		t.Fatal(err)
	}
	becomes(t, filepath.Join(dst, "a", "one"), "1")
	becomes(t, filepath.Join(dst, "two"), "-")
	r.Want(" RETRACTED two\n")
	if code := r.Interrupt(); code != cli.ExitOK {
		t.Fatalf("interrupted: exit code %d, stderr %q", code, r.Stderr)
	}

	// Changes while no program tracks the folder.
	if err := os.Remove(filepath.Join(src, "a", "one")); err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(src, "three"), "third")
	r = clitest.Start(t, nil, "track", src, dst, "--json")
	r.Want(`"type":"READY"`)
	becomes(t, filepath.Join(dst, "a", "one"), "-")
	becomes(t, filepath.Join(dst, "three"), "third")
	r.Want(`"file":"three","path":"` + filepath.Join(dst, "three") + `","size":5,`)
	if code := r.Interrupt(); code != cli.ExitOK {
		t.Errorf("interrupted: exit code %d, stderr %q", code, r.Stderr)
	}
	if strings.Contains(r.Stdout.String(), `"file":"empty"`) {
		t.Errorf("what was there came again:\n%s", r.Stdout)
	}
	becomes(t, filepath.Join(dst, "own"), "stays")
}

func TestTrackMendsWhatWasJustRemoved(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	write(t, filepath.Join(src, "removed"), "1")
	write(t, filepath.Join(src, "changed"), "2")
	r := clitest.Start(t, nil, "track", src, dst)
	becomes(t, filepath.Join(dst, "removed"), "1")
	becomes(t, filepath.Join(dst, "changed"), "2")
	r.Interrupt()
	if err := os.Remove(filepath.Join(dst, "removed")); err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(dst, "changed"), "other")
	r = clitest.Start(t, nil, "track", src, dst)
	becomes(t, filepath.Join(dst, "removed"), "1")
	becomes(t, filepath.Join(dst, "changed"), "2")
	r.Interrupt()
}

// Hidden files and files that end in .ln are copied too.
func TestTrackLeavesNothingOut(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	write(t, filepath.Join(src, ".env"), "secret")
	write(t, filepath.Join(src, "x.ln"), "text")
	clitest.Start(t, nil, "track", src, dst)
	becomes(t, filepath.Join(dst, ".env"), "secret")
	becomes(t, filepath.Join(dst, "x.ln"), "text")
}

// track follows the folders that are now at SRC and DST, even if they replace others.
func TestTrackNoticesOtherFolders(t *testing.T) {
	long.Only(t)
	t.Parallel()
	if runtime.GOOS == "windows" {
		t.Skip("Windows moves no folder that is open")
	}
	dir := t.TempDir()
	src, dst := filepath.Join(dir, "src"), filepath.Join(dir, "dst")
	write(t, filepath.Join(src, "one"), "1")
	r := clitest.Start(t, nil, "track", src, dst)
	r.Want("DELIVERED one")

	write(t, filepath.Join(dir, "new", "two"), "2")
	if err := errors.Join(os.Rename(src, src+".old"), os.Rename(filepath.Join(dir, "new"), src)); err != nil {
		t.Fatal(err)
	}
	becomes(t, filepath.Join(dst, "two"), "2")
	becomes(t, filepath.Join(dst, "one"), "1") // track doesn't restart, so it deletes nothing
	if !r.Stderr.Await(`no record of their deletion" files=one`) {
		t.Errorf("standard error has:\n%s", r.Stderr)
	}

	if err := os.Rename(dst, dst+".old"); err != nil {
		t.Fatal(err)
	}
	becomes(t, filepath.Join(dst, "two"), "2")
	r.Interrupt()
}

func TestTrackLeavesItsSourceAlone(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	write(t, filepath.Join(src, "f"), "x")
	r := clitest.Start(t, nil, "track", "--read-only", src, dst)
	becomes(t, filepath.Join(dst, "f"), "x")
	r.Interrupt()
	if left, err := os.ReadDir(src); err != nil || len(left) != 1 {
		t.Errorf("%v, %v", left, err)
	}
}

func TestTrackRefuses(t *testing.T) {
	dir := t.TempDir()
	file := clitest.WriteFile(t, "file", "x")
	inner := filepath.Join(dir, "inner")
	for _, tt := range []struct {
		args []string
		code int
		says string
	}{
		{[]string{filepath.Join(dir, "none"), t.TempDir()}, cli.ExitFailure, "none"},
		{[]string{file, t.TempDir()}, cli.ExitFailure, "is not a folder"},
		{[]string{t.TempDir(), file}, cli.ExitFailure, file},
		{[]string{dir, inner}, cli.ExitUsage, "must not be inside each other"},
		{[]string{inner, dir}, cli.ExitUsage, "must not be inside each other"},
		{[]string{dir, dir}, cli.ExitUsage, "must not be inside each other"},
		{[]string{dir}, cli.ExitUsage, "wants SRC DST"},
		{[]string{dir, t.TempDir(), "--for", "-1s"}, cli.ExitUsage, "must not be negative"},
	} {
		code, _, stderr := clitest.Execute(t, "", append([]string{"track"}, tt.args...)...)
		if code != tt.code || !strings.Contains(stderr, tt.says) {
			t.Errorf("%q: exit code %d, want %d; stderr %q", tt.args, code, tt.code, stderr)
		}
	}
}
