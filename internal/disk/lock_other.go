//go:build !windows && (!unix || aix || solaris)

package disk

import "os"

// This system has no such locks.
func isInUse(*os.File) bool { return false }
func unlock(*os.File)       {}

// AllowReads lets other programs read a locked file, which they always can on this system.
func AllowReads(*os.File) {}
