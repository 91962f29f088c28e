package filestore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/order"
)

// Link publishes the file at path under name, until Unlink or Close. The file is not copied, and
// may be outside the directory and Config.Links. Later changes are published too: see Config.Scan.
// Symbolic links are followed. A file with the same name in the directory takes precedence. The
// error matches [engine.ErrName] or fs.ErrNotExist, or explains why the file cannot be read.
func (s *Store) Link(name, path string) error {
	if err := s.rules.check(name); err != nil {
		return err
	}
	abs, err := filepath.Abs(path)
	if err != nil {
		return fmt.Errorf("dirstore: %w", err)
	}
	var hashed *record
	if _, isKept := s.keptLink(name, abs); !isKept {
		file, st, err := openDirect(abs)
		if err != nil {
			return fmt.Errorf("dirstore: %q cannot be published as %q: %w", path, name, err)
		}
		defer file.Close() // opened read-only
		at := fileState{link: abs, stamp: st}
		if err := s.admit(name, at); err == nil {
			hashed = s.hashSmall(name, file, at)
		} else if !errors.Is(err, errFileChanged) { // Otherwise, the scanner asks about the next version.
			return fmt.Errorf("dirstore: %w", err)
		}
	}
	if err := s.checkOpen(); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.direct[name] = abs
	s.requestCheck(name, hashed)
	return nil
}

// hashSmall returns the record of an open file that is new, small and stable, which spares the scanner
// opening it again. Otherwise, it returns nil.
func (s *Store) hashSmall(name string, file *os.File, at fileState) *record {
	now := time.Now()
	if at.stamp.size > maxGroupedSize || !at.stamp.isFinal(now) || !s.isOld(at, now) || s.index.get(name) != nil {
		return nil
	}
	r := &record{entry: filemq.Entry{Path: name, ModTime: at.stamp.modTime()}, at: at, exact: true}
	if s.digestOpen(context.Background(), file, r, nil) != nil {
		return nil // the scanner tries again, and reports the problem
	}
	return r
}

// publishHashed publishes the records of hashSmall, except those that need the full checks, whose names it
// returns.
func (l *scanner) publishHashed(hashed []*record) (rest []string) {
	order.Sort(hashed, func(a, b *record) int {
		return cmp.Or(cmp.Compare(a.at.rank(len(hashed)), b.at.rank(len(hashed))), cmp.Compare(a.entry.Path, b.entry.Path))
	})
	isDeleting := false // deletions come first: see publishQuiet
	for _, w := range l.pending {
		isDeleting = isDeleting || w.at == missing
	}
	l.checkMounts(false)
	var ready []*record
	for _, r := range hashed {
		_, isPending := l.pending[r.entry.Path]
		if isDeleting || isPending || l.isIncomplete(r.at) {
			rest = append(rest, r.entry.Path)
		} else {
			ready = append(ready, r)
		}
	}
	l.s.names.Lock()
	defer l.s.names.Unlock()
	defer l.s.index.batch()()
	for _, r := range ready {
		name := r.entry.Path
		_, err := l.s.files.stamp(name)
		isFree := errors.Is(err, fs.ErrNotExist) && l.s.index.get(name) == nil
		if !isFree || l.s.linkOf(name) != r.at.link || l.s.index.count() >= l.s.cfg.Files {
			rest = append(rest, name)
			continue
		}
		l.linked.note(name, r.at.link)
		l.noteMount(r)
		l.s.index.put(r)
	}
	return rest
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

// Forget is like Unlink, but publishes no deletion, so receivers keep their copies.
func (s *Store) Forget(name string) {
	s.names.Lock() // keeps the scanner from recording a deletion meanwhile
	defer s.names.Unlock()
	if s.Unlink(name) {
		s.index.drop(name)
	}
}

// openDirect opens a regular file at any path.
func openDirect(path string) (*os.File, stamp, error) {
	file, err := disk.OpenShared(path)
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

// linkedNames returns the names of files that are not in the directory, except those that wait for
// publishHashed.
func (s *Store) linkedNames() []string {
	s.mu.Lock()
	names := slices.DeleteFunc(slices.Collect(maps.Keys(s.direct)), func(name string) bool { return s.toCheck[name] != nil })
	s.mu.Unlock()
	if len(s.links) > 0 {
		names = sortUnique(append(names, s.index.find(func(r *record) bool { return r.at.link != "" })...))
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
