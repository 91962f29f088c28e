//go:build !windows

package logfile

// isSharingViolation returns false: only Windows refuses to rename an open file.
func isSharingViolation(error) bool { return false }
