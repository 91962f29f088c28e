//go:build !linux

package lifecycle

import (
	"io/fs"
	"os"
)

// unreadBytes returns 0, so only a completed write counts as progress.
func unreadBytes(*os.File, fs.FileInfo) int { return 0 }
