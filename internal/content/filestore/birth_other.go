//go:build !linux

package filestore

// BirthTime returns 0, so only its inode identifies an entry.
func BirthTime(string) int64 { return 0 }
