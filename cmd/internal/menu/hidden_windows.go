package menu

import (
	"io/fs"
	"syscall"
)

// hasHiddenAttribute reports whether Explorer hides a file, as it does desktop.ini.
func hasHiddenAttribute(entry fs.DirEntry) bool {
	info, err := entry.Info()
	if err != nil {
		return false
	}
	data, ok := info.Sys().(*syscall.Win32FileAttributeData)
	return ok && data.FileAttributes&syscall.FILE_ATTRIBUTE_HIDDEN != 0
}
