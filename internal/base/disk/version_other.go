//go:build !(linux || openbsd || dragonfly || solaris || darwin || freebsd || netbsd)

package disk

import "io/fs"

// changed returns zeros. On Windows, users can set all timestamps of a file, and directory listings
// do not include inodes.
func changed(fs.FileInfo) (ctime int64, inode uint64) { return 0, 0 }
