package disk

import (
	"os"

	"golang.org/x/sys/windows"
)

// OpenShared opens a user's file for reading, without keeping other programs from renaming or deleting
// it. os.Root opens files in the same way, but os.Open omits FILE_SHARE_DELETE.
func OpenShared(path string) (*os.File, error) {
	const share = windows.FILE_SHARE_READ | windows.FILE_SHARE_WRITE | windows.FILE_SHARE_DELETE
	if name, err := windows.UTF16PtrFromString(path); err == nil {
		handle, err := windows.CreateFile(name, windows.GENERIC_READ, share, nil, windows.OPEN_EXISTING, windows.FILE_FLAG_BACKUP_SEMANTICS, 0)
		if err == nil {
			return os.NewFile(uintptr(handle), path), nil
		}
	}
	return os.Open(path) // It reports the error, or opens a long path on versions of Windows that need a prefix.
}
