//go:build !unix

package filestore

import (
	"errors"
	"os"
	"time"
)

// openForRenames returns nil, so that files are renamed by path.
func (directory) openForRenames(string) *os.File { return nil }

func renameAt(*os.File, string, *os.File, string) error { return errors.ErrUnsupported }

func setTimeAt(*os.File, string, time.Time) bool { return false }
