//go:build unix

package boxfile

import (
	"fmt"
	"os"
	"syscall"
)

// inode returns the file's inode number, which distinguishes it from other files in its directory.
func inode(info os.FileInfo) string {
	if stat, ok := info.Sys().(*syscall.Stat_t); ok {
		return fmt.Sprint(stat.Ino)
	}
	return ""
}
