//go:build !windows && (!unix || aix || solaris)

package disk

import "os"

// This system has no such locks.
func isInUse(*os.File) bool         { return false }
func isLockFileInUse(*os.File) bool { return false }
func unlock(*os.File)               {}
