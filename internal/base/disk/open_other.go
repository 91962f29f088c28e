//go:build !windows

package disk

import (
	"os"
	"syscall"
)

// OpenShared opens a user's file for reading, without keeping other programs from renaming or deleting
// it. It does not wait for the writer of a named pipe.
func OpenShared(path string) (*os.File, error) {
	return os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0) // The flag also spares four system calls.
}
