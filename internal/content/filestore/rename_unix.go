//go:build unix

package filestore

import (
	"errors"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// openForRenames opens a directory for renameAt and for flushing, or returns nil if that fails.
func (f directory) openForRenames(name string) *os.File {
	dir, _ := f.root.OpenFile(name, os.O_RDONLY|unix.O_DIRECTORY|nonblock, 0) // a rename by path reports the error
	return dir
}

// renameAt moves an entry between two open directories. The names must not contain a slash.
func renameAt(from *os.File, oldName string, to *os.File, newName string) error {
	for {
		err := unix.Renameat(int(from.Fd()), oldName, int(to.Fd()), newName)
		if !errors.Is(err, unix.EINTR) {
			return err
		}
	}
}

// setTimeAt sets the modification time of an entry in an open directory, and reports whether it could. It
// needs one system call fewer than os.Root.
func setTimeAt(dir *os.File, name string, t time.Time) bool {
	modified, err := unix.TimeToTimespec(t)
	times := []unix.Timespec{unix.NsecToTimespec(time.Now().UnixNano()), modified}
	return err == nil && unix.UtimesNanoAt(int(dir.Fd()), name, times, unix.AT_SYMLINK_NOFOLLOW) == nil
}
