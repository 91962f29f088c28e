package tree

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
)

// A ScratchFile is a temporary file. On Unix it is unlinked immediately, so not even kill -9 leaves it
// behind. Windows cannot remove an open file, so there Close removes it.
type ScratchFile struct {
	*os.File
	removeOnClose bool
}

// NewScratchFile returns an empty file, which must be closed.
func NewScratchFile() (*ScratchFile, error) {
	f, err := os.CreateTemp("", "zyre-")
	if err != nil {
		return nil, explain(err)
	}
	return &ScratchFile{File: f, removeOnClose: os.Remove(f.Name()) != nil}, nil
}

// Write appends b to the file.
func (f *ScratchFile) Write(b []byte) (int, error) {
	n, err := f.File.Write(b)
	if err != nil {
		return n, explain(err)
	}
	return n, nil
}

// Close closes the file and frees its disk space.
func (f *ScratchFile) Close() error {
	err := f.File.Close()
	if f.removeOnClose {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return err
}

// explain replaces the file name in an error, which the user could not find, with its directory.
func explain(err error) error {
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		err = failed.Err
	}
	return fmt.Errorf("temporary file in %s: %w; set TMPDIR to use another directory", os.TempDir(), err)
}
