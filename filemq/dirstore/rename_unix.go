//go:build unix

package dirstore

import (
	"errors"
	"os"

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
