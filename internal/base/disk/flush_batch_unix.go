//go:build darwin || linux

package disk

import (
	"errors"
	"os"
	"runtime"

	"golang.org/x/sys/unix"
)

// writeToDrive calls fsync, which on macOS leaves the data in the drive's cache, and remembers the drive. On
// Linux, only tests use it.
func (b *Batch) writeToDrive(file *os.File) error {
	defer runtime.KeepAlive(file)
	fd := int(file.Fd())
	err := unix.Fsync(fd)
	for errors.Is(err, unix.EINTR) {
		err = unix.Fsync(fd)
	}
	var info unix.Stat_t
	if err = unlessUnsupported(err); err == nil {
		err = unix.Fstat(fd, &info)
	}
	if err != nil {
		return &os.PathError{Op: "sync", Path: file.Name(), Err: err}
	}
	device := uint64(info.Dev) //nolint:unconvert // its type depends on the system
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.drives[device] != nil {
		return nil
	}
	kept, err := unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, 0)
	if err != nil {
		return &os.PathError{Op: "sync", Path: file.Name(), Err: err}
	}
	if b.drives == nil {
		b.drives = map[uint64]*os.File{}
	}
	b.drives[device] = os.NewFile(uintptr(kept), file.Name())
	return nil
}
