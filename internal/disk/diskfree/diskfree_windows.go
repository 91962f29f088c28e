package diskfree

import (
	"os"

	"golang.org/x/sys/windows"
)

// Bytes returns the free space of a folder's disk for this user. ok is false if it is
// not known.
func Bytes(root *os.Root) (free int64, ok bool) {
	name, err := windows.UTF16PtrFromString(root.Name())
	if err != nil {
		return 0, false
	}
	var mine uint64
	if err := windows.GetDiskFreeSpaceEx(name, &mine, nil, nil); err != nil {
		return 0, false
	}
	return int64(min(mine, 1<<62)), true
}
