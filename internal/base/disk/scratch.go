package disk

import (
	"errors"
	"os"
)

// A Scratch is a temporary file that the end of the process does not leave behind. On most of Linux's file
// systems it never has a name. Elsewhere on Unix, its name is removed immediately. Windows cannot remove an
// open file, so there Close removes it.
type Scratch struct {
	*os.File
	removeOnClose bool
}

// NewScratch returns an empty file in dir, which must be closed. If it needs a name, that begins with prefix.
func NewScratch(dir, prefix string) (*Scratch, error) {
	if f, err := createUnnamed(dir); err == nil {
		return &Scratch{File: f}, nil
	}
	f, err := os.CreateTemp(dir, prefix)
	if err != nil {
		return nil, err
	}
	return &Scratch{File: f, removeOnClose: os.Remove(f.Name()) != nil}, nil
}

// Close closes the file and frees its disk space.
func (s *Scratch) Close() error {
	err := s.File.Close()
	if s.removeOnClose {
		return errors.Join(err, os.Remove(s.Name()))
	}
	return err
}
