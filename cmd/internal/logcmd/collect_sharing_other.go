//go:build !windows

package logcmd

// isSharingViolation returns false: only Windows refuses to rename an open file.
func isSharingViolation(error) bool { return false }
