//go:build linux || openbsd || dragonfly || solaris

package disk

import (
	"io/fs"
	"syscall"
)

// changed returns the time of the last change of a file's content or
// attributes, which only the system sets, and its inode.
func changed(info fs.FileInfo) (ctime int64, inode uint64) {
	st, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return 0, 0
	}
	return st.Ctim.Nano(), uint64(st.Ino)
}
