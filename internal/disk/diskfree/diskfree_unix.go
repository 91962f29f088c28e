//go:build linux || darwin || freebsd

package diskfree

import (
	"os"

	"golang.org/x/sys/unix"
)

// Bytes returns the free space of a folder's disk for this user. ok is false if it is
// not known.
func Bytes(root *os.Root) (free int64, ok bool) {
	dir, err := root.Open(".")
	if err != nil {
		return 0, false
	}
	defer dir.Close() // it was only queried
	var st unix.Statfs_t
	if err := unix.Fstatfs(int(dir.Fd()), &st); err != nil || st.Blocks == 0 {
		return 0, false
	}
	return int64(min(uint64(st.Bavail), 1<<40)) * int64(st.Bsize), true
}
