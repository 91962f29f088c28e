//go:build unix

package boxfile

import (
	"fmt"
	"os"
	"syscall"
)

// inode returns a text that tells a file from the others in its folder.
func inode(info os.FileInfo) string {
	if stat, ok := info.Sys().(*syscall.Stat_t); ok {
		return fmt.Sprint(stat.Ino)
	}
	return ""
}
