package disk

import (
	"os"

	"golang.org/x/sys/windows"
)

// space returns the bytes that this user can still use on the disk of root, and its size.
func space(root *os.Root) (free, total int64, ok bool) {
	name, err := windows.UTF16PtrFromString(root.Name())
	if err != nil {
		return 0, 0, false
	}
	var mine, size uint64
	if err := windows.GetDiskFreeSpaceEx(name, &mine, &size, nil); err != nil {
		return 0, 0, false
	}
	return int64(min(mine, 1<<62)), int64(min(size, 1<<62)), true
}
