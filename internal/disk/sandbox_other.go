//go:build !linux

package disk

import (
	"io/fs"
	"os"
)

// ChmodIn calls root.Chmod.
func ChmodIn(root *os.Root, name string, mode fs.FileMode) error { return root.Chmod(name, mode) }
