//go:build unix && !aix && !solaris

package disk

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// isInUse tries to lock a file. File systems without locks fail with all kinds of other errors.
func isInUse(file *os.File) bool {
	return errors.Is(unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB), unix.EWOULDBLOCK)
}

func isLockFileInUse(file *os.File) bool { return isInUse(file) }

// unlock avoids Fd, because after a concurrent Close that number could belong to another file.
func unlock(file *os.File) {
	if raw, err := file.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { _ = unix.Flock(int(fd), unix.LOCK_UN) }) // Close releases it too.
	}
}
