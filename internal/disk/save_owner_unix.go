//go:build unix

package disk

import (
	"io/fs"
	"os"
	"syscall"
)

// takeOwner gives the file at path the owner and group of old.
func takeOwner(path string, old fs.FileInfo) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	want, known := old.Sys().(*syscall.Stat_t)
	have, _ := info.Sys().(*syscall.Stat_t)
	if !known || (have.Uid == want.Uid && have.Gid == want.Gid) {
		return nil
	}
	return os.Chown(path, int(want.Uid), int(want.Gid))
}
