package disk

import (
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/windows"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// canLock reports whether another handle can lock the first terabytes of a file. Wine does not enforce
// locks when a file is read or written, so only another lock shows what one covers.
func canLock(t *testing.T, path string, flags uint32) bool {
	t.Helper()
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	check.NoError(t, err)
	defer file.Close()
	flags |= windows.LOCKFILE_FAIL_IMMEDIATELY
	return windows.LockFileEx(windows.Handle(file.Fd()), flags, 0, 0, 1<<16, &windows.Overlapped{}) == nil
}

func TestALockCoversNoContent(t *testing.T) {
	path := filepath.Join(t.TempDir(), "spool")
	file, err := OpenLocked(OS, path, os.O_RDWR|os.O_CREATE, 0o600)
	check.NoError(t, err)
	defer file.Close()
	check.Equal(t, "the content is free", canLock(t, path, windows.LOCKFILE_EXCLUSIVE_LOCK), true)
}

func TestALockFileHasASharedLockAtItsStart(t *testing.T) {
	lock, err := LockBeside(filepath.Join(t.TempDir(), "state"))
	check.NoError(t, err)
	defer lock.Close()
	check.Equal(t, "an exclusive lock is granted", canLock(t, lock.Name(), windows.LOCKFILE_EXCLUSIVE_LOCK), false)
	check.Equal(t, "a shared lock is granted", canLock(t, lock.Name(), 0), true)
}
