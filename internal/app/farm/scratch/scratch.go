// Package scratch makes temporary files that do not outlive the program.
package scratch

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
)

// A File is a temporary file. On Unix it has no name, so not even kill -9 leaves it behind.
type File struct {
	*os.File
	isNamed bool
}

// New returns an empty file, which must be closed.
func New() (*File, error) {
	f, err := os.CreateTemp("", "zyre-")
	if err != nil {
		return nil, explain(err)
	}
	return &File{File: f, isNamed: os.Remove(f.Name()) != nil}, nil
}

// Write appends b to the file.
func (f *File) Write(b []byte) (int, error) {
	n, err := f.File.Write(b)
	if err != nil {
		return n, explain(err)
	}
	return n, nil
}

// Close frees the space of the file.
func (f *File) Close() error {
	err := f.File.Close()
	if f.isNamed {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return err
}

// explain replaces the name of the file, which the user cannot find, by its folder.
func explain(err error) error {
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		err = failed.Err
	}
	return fmt.Errorf("temporary file in %s: %w; TMPDIR names another folder", os.TempDir(), err)
}
