package shared

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/shared/internal/member"
)

func TestFilesOfOtherKinds(t *testing.T) {
	path := filepath.Join(t.TempDir(), "x.map")
	for text, want := range map[string]string{
		"zyre": "", "zyre map 1 y\n": "choose another file", "zyre map 2 x\n": "use a newer go-zyre", "hello": "choose another file",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		f, _, err := openFile(path, "x")
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
		if err == nil {
			f.close()
		}
	}
}

func TestALargeFileOfAnotherKindIsNotRead(t *testing.T) {
	path := filepath.Join(t.TempDir(), "film")
	if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, 64<<20)); err != nil {
		t.Fatal(err)
	}
	var err error
	allocated := hosttest.Allocated(1<<20, func() { _, _, err = openFile(path, "x") })
	if err == nil || allocated > 1<<20 {
		t.Errorf("%d bytes were allocated; error: %v", allocated, err)
	}
}

func TestDeviceFileIsRejected(t *testing.T) {
	if _, _, err := openFile(os.DevNull, "x"); err == nil {
		t.Error("a device is accepted as a file")
	}
}

func TestAFileHasOneUser(t *testing.T) {
	path := filepath.Join(t.TempDir(), "x.map")
	f, _, err := openFile(path, "x")
	if err != nil {
		t.Fatal(err)
	}
	defer f.close()
	if _, _, err := openFile(path, "x"); !errors.Is(err, disk.ErrInUse) {
		t.Errorf("got %v, want ErrInUse", err)
	}
}

// TestARewrittenFileKeepsLinkAndMode rewrites a file that other users may read.
func TestARewrittenFileKeepsLinkAndMode(t *testing.T) {
	dir := t.TempDir()
	real := filepath.Join(dir, "real.map")
	path := filepath.Join(dir, "x.map")
	if err := errors.Join(os.WriteFile(real, nil, 0o600), os.Chmod(real, 0o640)); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("real.map", path); err != nil {
		t.Skip("no symbolic links here: ", err)
	}
	before, err := os.Stat(real)
	if err != nil {
		t.Fatal(err)
	}
	f, _, err := openFile(path, "x")
	if err != nil {
		t.Fatal(err)
	}
	defer f.close()
	if _, err := f.write(&member.Write{Whole: true}); err != nil {
		t.Fatal(err)
	}
	if to, err := os.Readlink(path); err != nil || to != "real.map" {
		t.Errorf("the link leads to %q, %v", to, err)
	}
	if after, err := os.Stat(path); err != nil || after.Mode() != before.Mode() || os.SameFile(before, after) {
		t.Errorf("the file is %v, %v, was %v", after, err, before)
	}
}
