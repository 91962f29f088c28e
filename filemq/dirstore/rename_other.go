//go:build !unix

package dirstore

import (
	"errors"
	"os"
)

// openForRenames returns nil, so that files are renamed by path.
func (directory) openForRenames(string) *os.File { return nil }

func renameAt(*os.File, string, *os.File, string) error { return errors.ErrUnsupported }
