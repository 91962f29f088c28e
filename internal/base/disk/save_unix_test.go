//go:build unix

package disk

import (
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func hasMode(t *testing.T, path string, want fs.FileMode) {
	t.Helper()
	if info, err := os.Stat(path); err != nil || info.Mode() != want {
		t.Errorf("%s has mode %v, %v, want %v", path, info.Mode(), err, want)
	}
}

func TestWriteStreamsToANamedPipe(t *testing.T) {
	path := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(path, 0o600); err != nil {
		t.Fatal(err)
	}
	got := make(chan string)
	go func() {
		f, err := os.Open(path)
		if err != nil {
			got <- err.Error()
			return
		}
		defer f.Close()
		text, _ := io.ReadAll(f)
		got <- string(text)
	}()
	if err := SaveBytes(path, 0o600, []byte("through")); err != nil {
		t.Fatal(err)
	}
	if text := <-got; text != "through" {
		t.Errorf("the reader got %q", text)
	}
	if info, err := os.Stat(path); err != nil || info.Mode()&fs.ModeNamedPipe == 0 {
		t.Errorf("the pipe was replaced: %v, %v", info, err)
	}
}

func TestWriteLeavesDevicesAlone(t *testing.T) {
	if err := SaveBytes(os.DevNull, 0o600, []byte("gone")); err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(os.DevNull); err != nil || info.Mode()&fs.ModeDevice == 0 {
		t.Errorf("the device %s was replaced: %v, %v", os.DevNull, info, err)
	}
}

func TestWriteKeepsTheOwner(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("only root can give files away")
	}
	path := filepath.Join(t.TempDir(), "list")
	put(t, path, "old", 0o644)
	if err := os.Chown(path, 65534, 65534); err != nil {
		t.Fatal(err)
	}
	if err := SaveBytes(path, 0o600, []byte("new")); err != nil {
		t.Fatal(err)
	}
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if s := info.Sys().(*syscall.Stat_t); s.Uid != 65534 || s.Gid != 65534 || info.Mode() != 0o644 {
		t.Errorf("owner %d:%d, mode %v", s.Uid, s.Gid, info.Mode())
	}
}

func TestWriteAppendsToADescriptor(t *testing.T) {
	path := filepath.Join(t.TempDir(), "log")
	put(t, path, "before ", 0o600)
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	name := fmt.Sprint("/dev/fd/", f.Fd())
	if _, err := os.Stat(name); err != nil {
		t.Skip("this system doesn't allow such names: ", err)
	}
	if err := SaveBytes(name, 0o600, []byte("after")); err != nil {
		t.Fatal(err)
	}
	holds(t, path, "before after")
}

// TestWriteCopiesWhereItCannotReplace writes a file in a directory where no new files can be created. A file
// that is mounted into a container behaves the same way.
func TestWriteCopiesWhereItCannotReplace(t *testing.T) {
	if os.Getuid() == 0 {
		t.Skip("root can write to every folder")
	}
	dir := t.TempDir()
	path := filepath.Join(dir, "list")
	put(t, path, "the old one is longer", 0o640)
	if err := os.Chmod(dir, 0o500); err != nil {
		t.Fatal(err)
	}
	defer os.Chmod(dir, 0o700)
	if err := SaveBytes(path, 0o600, []byte("new")); err != nil {
		t.Fatal(err)
	}
	holds(t, path, "new")
	hasMode(t, path, 0o640)
}
