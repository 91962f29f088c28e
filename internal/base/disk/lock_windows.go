package disk

import (
	"errors"
	"os"

	"golang.org/x/sys/windows"
)

// pastContent is an offset that no file reaches. Windows enforces its locks, so a lock on a byte of the
// content would block either its readers or its writer.
const pastContent = 1 << 62

// isInUse tries to lock a file.
func isInUse(file *os.File) bool {
	return errors.Is(fileByte{file, pastContent}.lock(true), windows.ERROR_LOCK_VIOLATION)
}

// isLockFileInUse tries to lock a file that stays empty. All releases lock its first byte, so that they
// exclude each other. The lock then becomes a shared one, because a backup of the directory reads the file.
func isLockFileInUse(file *os.File) bool {
	first := fileByte{file, 0}
	err := first.lock(true)
	if err == nil {
		_ = downgrade(first) // The file then stays locked, and only its readers are affected.
	}
	return errors.Is(err, windows.ERROR_LOCK_VIOLATION)
}

// unlock leaves the work to Close, because child processes do not inherit the handle.
func unlock(*os.File) {}

// fileByte is one byte of an open file. It need not exist.
type fileByte struct {
	file   *os.File
	offset uint64
}

func (b fileByte) lock(exclusive bool) error {
	flags := uint32(windows.LOCKFILE_FAIL_IMMEDIATELY)
	if exclusive {
		flags |= windows.LOCKFILE_EXCLUSIVE_LOCK
	}
	return windows.LockFileEx(windows.Handle(b.file.Fd()), flags, 0, 1, 0, b.position())
}

func (b fileByte) unlock() error {
	return windows.UnlockFileEx(windows.Handle(b.file.Fd()), 0, 1, 0, b.position())
}

func (b fileByte) position() *windows.Overlapped {
	return &windows.Overlapped{Offset: uint32(b.offset), OffsetHigh: uint32(b.offset >> 32)}
}
