//go:build !windows

package menu

import "io/fs"

// hasHiddenAttribute returns false: only Windows has that attribute.
func hasHiddenAttribute(fs.DirEntry) bool { return false }
