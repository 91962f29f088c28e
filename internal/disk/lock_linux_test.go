package disk

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// A child process has a copy of every descriptor between fork and exec.
func TestCloseLockedReleasesTheLockOfACopiedDescriptor(t *testing.T) {
	path := filepath.Join(t.TempDir(), "lock")
	for attempt := range 2 {
		file, err := os.Create(path)
		if err != nil {
			t.Fatal(err)
		}
		if err := Lock(file); err != nil {
			t.Fatalf("lock %d: %v", attempt+1, err)
		}
		copied, err := syscall.Dup(int(file.Fd()))
		if err != nil {
			t.Fatal(err)
		}
		defer syscall.Close(copied)
		if err := CloseLocked(file); err != nil {
			t.Fatal(err)
		}
	}
}
