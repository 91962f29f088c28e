//go:build !(linux || darwin || freebsd || windows)

package disk

import "os"

// space returns false on this system, so a file that is too large fails when the disk is full.
func space(*os.Root) (free, total int64, ok bool) { return 0, 0, false }
