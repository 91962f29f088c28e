package filestore

import (
	"os"

	"golang.org/x/sys/unix"
)

// startWriteback starts writing a file's dirty pages to disk, without waiting. Linux would
// otherwise leave gigabytes for the final flush.
func startWriteback(file *os.File) {
	if raw, err := file.SyscallConn(); err == nil {
		// The final flush reports errors.
		_ = raw.Control(func(fd uintptr) { _ = unix.SyncFileRange(int(fd), 0, 0, unix.SYNC_FILE_RANGE_WRITE) })
	}
}
