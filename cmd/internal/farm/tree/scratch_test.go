package tree

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func setTempDir(t *testing.T, dir string) {
	t.Setenv("TMPDIR", dir)
	t.Setenv("TMP", dir)
}

func TestAFileLeavesNothingBehind(t *testing.T) {
	dir := t.TempDir()
	setTempDir(t, dir)
	f, err := NewScratchFile()
	if err != nil {
		t.Fatal(err)
	}
	if n, err := f.Write([]byte("abc")); n != 3 || err != nil {
		t.Errorf("wrote %d bytes: %v", n, err)
	}
	if names, _ := os.ReadDir(dir); len(names) > 0 && runtime.GOOS != "windows" {
		t.Errorf("the open file is visible: %v", names)
	}
	if err := f.Close(); err != nil {
		t.Error(err)
	}
	if names, _ := os.ReadDir(dir); len(names) > 0 {
		t.Errorf("the closed file remains: %v", names)
	}
	if _, err := f.Write([]byte("x")); !errors.Is(err, fs.ErrClosed) || !strings.Contains(err.Error(), "TMPDIR") {
		t.Errorf("a failed write: %v", err)
	}
}

func TestErrorsNameTheDirectory(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "missing")
	setTempDir(t, dir)
	_, err := NewScratchFile()
	if !errors.Is(err, fs.ErrNotExist) || !strings.Contains(err.Error(), dir+":") || strings.Contains(err.Error(), "zyre-") {
		t.Errorf("got %v", err)
	}
}
