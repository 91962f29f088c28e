//go:build !linux || android

package fileguard

import (
	"io/fs"
	"os"
)

// openForLookups returns nil. Android has openat2, but kills a program that calls it.
func openForLookups(*os.Root) *os.File { return nil }

func lstatBeneath(*os.File, string) (fs.FileInfo, bool) { return nil, false }
