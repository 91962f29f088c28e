//go:build !windows

package wildcard

import "io/fs"

// hasHiddenAttribute returns false: only Windows has that attribute.
func hasHiddenAttribute(fs.DirEntry) bool { return false }
