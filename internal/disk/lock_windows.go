package disk

import (
	"errors"
	"os"

	"golang.org/x/sys/windows"
)

// Lock locks an open file. Closing the file releases the lock. Other programs cannot read the file until
// AllowReads is called.
func Lock(file *os.File) error { return firstByte{file}.lock(true) }

// AllowReads lets other programs read a locked file, while Lock still fails for them in every release. The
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
	err := windows.LockFileEx(windows.Handle(b.file.Fd()), flags, 0, 1, 0, &windows.Overlapped{})
	if errors.Is(err, windows.ERROR_LOCK_VIOLATION) {
		return ErrInUse
	}
	return err
}

func (b firstByte) unlock() error {
	return windows.UnlockFileEx(windows.Handle(b.file.Fd()), 0, 1, 0, &windows.Overlapped{})
}

// CloseLocked releases the lock of a file, and closes it.
func CloseLocked(file *os.File) error { return file.Close() }
