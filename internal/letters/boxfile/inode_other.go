//go:build !unix

package boxfile

import "os"

// inode returns "", because Windows does not allow an open database to be moved.
func inode(os.FileInfo) string { return "" }
