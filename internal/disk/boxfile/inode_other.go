//go:build !unix

package boxfile

import "os"

// inode returns no text, because Windows lets nobody move an open database.
func inode(os.FileInfo) string { return "" }
