//go:build !linux

package disk

// IsInMemory reports whether a directory is known to be on a file system that a reboot erases.
func IsInMemory(string) bool { return false }
