package dirstore

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// Link publishes the file at path under name, until Unlink or Close. The file is not copied, and
// may be outside the directory and Config.Links. Later changes are published too: see Config.Scan.
// Symbolic links are followed. A file with the same name in the directory takes precedence. The
// error matches engine.ErrName or fs.ErrNotExist, or explains why the file cannot be read.
func (s *Store) Link(name, path string) error {
	if err := s.rules.check(name); err != nil {
		return err
	}
	abs, err := filepath.Abs(path)
	if err != nil {
		return fmt.Errorf("dirstore: %w", err)
	}
	file, _, err := openDirect(abs)
	if err != nil {
		return fmt.Errorf("dirstore: %q cannot be published as %q: %w", path, name, err)
	}
	if err := file.Close(); err != nil {
		return fmt.Errorf("dirstore: %w", err)
	}
	if err := s.checkOpen(); err != nil {
		return err
	}
	s.mu.Lock()
	s.direct[name] = abs
	s.mu.Unlock()
	s.checkSoon(name)
	return nil
}

// Unlink stops publishing a file added by Link, without deleting it. It reports whether the link
// existed.
func (s *Store) Unlink(name string) bool {
	s.mu.Lock()
	_, ok := s.direct[name]
	delete(s.direct, name)
	s.mu.Unlock()
	if ok {
		s.checkSoon(name)
	}
	return ok
}

// forgetLink implements hooks.Store.Forget.
func (s *Store) forgetLink(name string) {
	s.names.Lock() // keeps the scanner from recording a deletion meanwhile
	defer s.names.Unlock()
	if s.Unlink(name) {
		s.index.drop(name)
	}
}

// openDirect opens a regular file at any path.
func openDirect(path string) (*os.File, stamp, error) {
	file, err := os.OpenFile(path, os.O_RDONLY|nonblock, 0)
	if err != nil {
		return nil, stamp{}, err
	}
	info, err := file.Stat()
	if err == nil && !info.Mode().IsRegular() {
		err = &fs.PathError{Op: "publish", Path: path, Err: errNotFile}
	}
	if err != nil {
		return nil, stamp{}, errors.Join(err, file.Close())
	}
	return file, stampOf(info), nil
}

// statDirect returns the stamp of a regular file at any path.
func statDirect(path string) (stamp, error) {
	info, err := os.Stat(path)
	if err != nil {
		return stamp{}, err
	}
	if !info.Mode().IsRegular() {
		return stamp{}, &fs.PathError{Op: "publish", Path: path, Err: errNotFile}
	}
	return stampOf(info), nil
}

// linkOf returns the path that Link has set for a name, or "".
func (s *Store) linkOf(name string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.direct[name]
}

// linkedNames returns the names of files that are not in the directory.
func (s *Store) linkedNames() []string {
	s.mu.Lock()
	names := slices.Collect(maps.Keys(s.direct))
	s.mu.Unlock()
	if len(s.links) > 0 {
		names = sortUnique(append(names, s.index.linked()...))
	}
	return names
}

// mayHaveLinks reports whether linkedNames can return names. Otherwise, the scanner sleeps from
// one scan to the next.
func (s *Store) mayHaveLinks() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.direct) > 0 || len(s.links) > 0
}
