package dirstore

import (
	"os"

	"golang.org/x/sys/unix"
)

// startWriteback asks the system to write the changed pages of a file now, without waiting
// for the disk. Linux would otherwise leave gigabytes to the final flush.
func startWriteback(file *os.File) {
	if raw, err := file.SyscallConn(); err == nil {
		// The final flush reports errors.
		_ = raw.Control(func(fd uintptr) { _ = unix.SyncFileRange(int(fd), 0, 0, unix.SYNC_FILE_RANGE_WRITE) })
	}
}
