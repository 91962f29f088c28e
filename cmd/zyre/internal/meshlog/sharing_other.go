//go:build !windows

package meshlog

// isSharingViolation returns false: only Windows refuses to rename an open file.
func isSharingViolation(error) bool { return false }
