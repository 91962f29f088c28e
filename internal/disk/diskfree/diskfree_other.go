//go:build !(linux || darwin || freebsd || windows)

package diskfree

import "os"

// Bytes returns false on this system: a file that is too large fails when the disk is
// full.
func Bytes(*os.Root) (free int64, ok bool) { return 0, false }
