//go:build !linux

package fileguard

import (
	"errors"
	"io/fs"
	"os"
)

// openForLookups returns nil, because only Linux can confine a lookup.
func openForLookups(*os.Root) *os.File { return nil }

func lstatBeneath(*os.File, string) (fs.FileInfo, bool) { return nil, false }

func openBeneath(*os.File, string, int, string) (*os.File, error) { return nil, errors.ErrUnsupported }
