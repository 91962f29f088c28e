//go:build !windows && (!unix || aix || solaris)

package disk

import "os"

// Lock does nothing where there are no such locks.
func Lock(*os.File) error { return nil }
