package disk

import (
	"errors"
	"os"

	"golang.org/x/sys/windows"
)

// isInUse tries to lock a file.
func isInUse(file *os.File) bool {
	return errors.Is(firstByte{file}.lock(true), windows.ERROR_LOCK_VIOLATION)
}

// unlock leaves the work to Close, because child processes do not inherit the handle.
func unlock(*os.File) {}

// AllowReads lets other programs read a locked file, while no release can lock it. The
// caller can no longer write the file's first byte. It must be called at most once.
func AllowReads(file *os.File) {
	_ = downgrade(firstByte{file}) // The file then stays locked, and only its readers are affected.
}

// firstByte is the range that all releases lock.
type firstByte struct{ file *os.File }

func (b firstByte) lock(exclusive bool) error {
	flags := uint32(windows.LOCKFILE_FAIL_IMMEDIATELY)
	if exclusive {
		flags |= windows.LOCKFILE_EXCLUSIVE_LOCK
	}
	return windows.LockFileEx(windows.Handle(b.file.Fd()), flags, 0, 1, 0, &windows.Overlapped{})
}

func (b firstByte) unlock() error {
	return windows.UnlockFileEx(windows.Handle(b.file.Fd()), 0, 1, 0, &windows.Overlapped{})
}
