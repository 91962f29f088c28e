package tree

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// A ScratchFile is a temporary file whose errors say how to choose another directory.
type ScratchFile struct{ *disk.Scratch }

// NewScratchFile returns an empty file, which must be closed.
func NewScratchFile() (*ScratchFile, error) {
	f, err := disk.NewScratch(os.TempDir(), "zyre-")
	if err != nil {
		return nil, explain(err)
	}
	return &ScratchFile{f}, nil
}

// Write appends b to the file.
func (f *ScratchFile) Write(b []byte) (int, error) {
	n, err := f.File.Write(b)
	if err != nil {
		return n, explain(err)
	}
	return n, nil
}

// explain replaces the file name in an error, which the user could not find, with its directory.
func explain(err error) error {
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		err = failed.Err
	}
	return fmt.Errorf("temporary file in %s: %w; set TMPDIR to use another directory", os.TempDir(), err)
}
