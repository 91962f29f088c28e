package disk

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// A shared directory that cannot be flushed still accepts files. A disk that fails does not.
func TestFlushIgnoresOnlyUnsupportedOperations(t *testing.T) {
	for errno, ignored := range map[syscall.Errno]bool{syscall.EINVAL: true, syscall.ENOTSUP: true, syscall.EIO: false, syscall.ENOSPC: false} {
		if got := unlessUnsupported(&fs.PathError{Op: "sync", Path: "dir", Err: errno}); (got == nil) != ignored {
			t.Errorf("%v: %v", errno, got)
		}
	}
}

type unreadableDir struct{ Dir }

func (unreadableDir) OpenFile(string, int, fs.FileMode) (*os.File, error) {
	return nil, fs.ErrPermission
}

func TestFlushDirErrors(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows cannot flush directories")
	}
	if err := FlushDir(filepath.Join(t.TempDir(), "missing")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a missing directory: %v", err)
	}
	if err := FlushDirIn(unreadableDir{}, "."); err != nil {
		t.Errorf("an unreadable directory: %v", err)
	}
}

func TestMkdirAllFlushesEveryParentOfANewDirectory(t *testing.T) {
	base := t.TempDir()
	dir := filepath.Join(base, "a", "b")
	if got, want := missingDirs(dir+"/"), []string{filepath.Join(base, "a"), dir}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if err := MkdirAll(dir, 0o700); err != nil || missingDirs(dir) != nil {
		t.Errorf("%v are left; error %v", missingDirs(dir), err)
	}
	hosttest.WriteFile(t, filepath.Join(dir, "file"), "")
	if MkdirAll(filepath.Join(dir, "file"), 0o700) == nil {
		t.Error("a file is accepted as a directory")
	}
}

func zeros(n int) string { return strings.Repeat("\x00", n) }

func TestZeroSectors(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	if StartsWithZeros(path) || EndsWithZeros(path) {
		t.Error("a missing file starts with zeros")
	}
	for text, want := range map[string]bool{"": false, zeros(1): true, zeros(511) + "a": false, zeros(512) + "a": true} {
		hosttest.WriteFile(t, path, text)
		if StartsWithZeros(path) != want {
			t.Errorf("%d bytes: want %v", len(text), want)
		}
		reversed := []byte(text)
		slices.Reverse(reversed)
		hosttest.WriteFile(t, path, string(reversed))
		if EndsWithZeros(path) != want {
			t.Errorf("%d bytes, reversed: want %v", len(text), want)
		}
	}
}
