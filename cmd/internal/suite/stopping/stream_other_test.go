//go:build !unix

package stopping

import "os"

// hasRoom is never called, because the cells run only on Unix.
func hasRoom(*os.File) bool { return false }
