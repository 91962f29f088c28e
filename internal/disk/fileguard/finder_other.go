//go:build !linux

package fileguard

import (
	"io/fs"
	"os"
)

// openForLookups returns nil, because only Linux can confine a lookup.
func openForLookups(*os.Root) *os.File { return nil }

func lstatBeneath(*os.File, string) (fs.FileInfo, bool) { return nil, false }

func openDirBeneath(*os.File, string) *os.File { return nil }
