//go:build unix && !aix && !solaris

package disk

import (
	"errors"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// Lock locks an open file. Closing the file releases the lock.
func Lock(file *os.File) error {
	err := unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB)
	switch {
	case errors.Is(err, syscall.EWOULDBLOCK):
		return ErrInUse
	case errors.Is(err, syscall.ENOSYS) || errors.Is(err, syscall.ENOTSUP) || errors.Is(err, syscall.ENOLCK):
		return nil // a file system without locks
	}
	return err
}

// AllowReads lets other programs read a locked file, which they always can on this system.
func AllowReads(*os.File) {}

// CloseLocked releases the lock of a file, and closes it. After Close alone, a child process that is just
// being started would keep the lock until it executes its program.
func CloseLocked(file *os.File) error {
	_ = unix.Flock(int(file.Fd()), unix.LOCK_UN) // Close releases it too, or reports the error.
	return file.Close()
}
