//go:build !windows && (!unix || aix || solaris)

package disk

import "os"

// Lock does nothing where there are no such locks.
func Lock(*os.File) error { return nil }

// AllowReads lets other programs read a locked file, which they always can on this system.
func AllowReads(*os.File) {}

// CloseLocked releases the lock of a file, and closes it.
func CloseLocked(file *os.File) error { return file.Close() }
