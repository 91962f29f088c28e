package disk

import (
	"path/filepath"
	"syscall"
	"testing"
)

// A child process has a copy of every descriptor between fork and exec.
func TestCloseReleasesTheLockOfACopiedDescriptor(t *testing.T) {
	path := filepath.Join(t.TempDir(), "lock")
	for attempt := range 2 {
		file, err := LockBeside(path)
		if err != nil {
			t.Fatalf("lock %d: %v", attempt+1, err)
		}
		copied, err := syscall.Dup(int(file.Fd()))
		if err != nil {
			t.Fatal(err)
		}
		defer syscall.Close(copied)
		if err := file.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
