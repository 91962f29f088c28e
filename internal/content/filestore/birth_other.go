//go:build !linux

package filestore

// birthTime returns 0, so only its inode identifies a directory.
func birthTime(string) int64 { return 0 }
