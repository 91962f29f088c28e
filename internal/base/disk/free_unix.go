//go:build linux || darwin || freebsd

package disk

import (
	"os"

	"golang.org/x/sys/unix"
)

// space returns the bytes that this user can still use on the disk of root, and its size.
func space(root *os.Root) (free, total int64, ok bool) {
	dir, err := root.OpenFile(".", os.O_RDONLY|unix.O_NONBLOCK, 0) // the flag spares five system calls
	if err != nil {
		return 0, 0, false
	}
	defer dir.Close() // it was only queried
	var st unix.Statfs_t
	if err := unix.Fstatfs(int(dir.Fd()), &st); err != nil || st.Blocks == 0 {
		return 0, 0, false
	}
	bytes := func(blocks uint64) int64 { return int64(min(blocks, 1<<40)) * int64(st.Bsize) }
	return bytes(uint64(st.Bavail)), bytes(st.Blocks), true
}
