package dirstore

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// followRename implements hooks.Store.FollowRename. before may be nil.
//
// Two names that differ in case may also be two files of a sender, of which one must not replace
// the other. So it counts as a rename only if the old name has the same content, or was deleted.
// Otherwise, the conflict stays.
func (s *Store) followRename(want filemq.Entry, before func(hooks.Rename) error) error {
	if s.rules.check(want.Path) != nil || s.cfg.ReadOnly {
		return nil // Create reports that
	}
	s.names.Lock()
	defer s.names.Unlock()
	if !errors.Is(s.nameConflict(want.Path), errSpelling) {
		return nil
	}
	old := (&spellings{files: s.files}).actual(want.Path)
	if old == want.Path || !s.wasRenamed(old, &want) {
		return nil
	}
	from := strings.Split(old, "/")
	to := strings.Split(want.Path, "/")
	for i := range from {
		if from[i] == to[i] {
			continue
		}
		cause := strings.Join(from, "/")
		oldName := strings.Join(from[:i+1], "/")
		from[i] = to[i]
		if err := s.respell(cause, oldName, strings.Join(from[:i+1], "/"), before); err != nil {
			return wrap(want.Path, err)
		}
	}
	return nil
}

// wasRenamed reports whether want is what the store has or had under the name old.
func (s *Store) wasRenamed(old string, want *filemq.Entry) bool {
	r := s.index.get(old)
	if r == nil {
		return false
	}
	return r.entry.Deleted || !want.SHA256.IsZero() && r.entry.SHA256 == want.SHA256
}

// respell gives a file or a folder a name that differs only in case, and updates the index. The
// caller must hold names.
func (s *Store) respell(cause, from, to string, before func(hooks.Rename) error) error {
	rename := hooks.Rename{Cause: cause, Files: map[string]string{}}
	if s.index.has(from) {
		rename.Files[from] = to
	}
	for _, name := range s.index.below(map[string]bool{from: true}) {
		rename.Files[name] = to + strings.TrimPrefix(name, from)
	}
	if before != nil {
		if err := before(rename); err != nil {
			return err
		}
	}
	if err := s.files.changeCase(from, to); err != nil {
		return err
	}
	clear(s.caseExact)
	for oldName, newName := range rename.Files {
		r := s.index.get(oldName)
		moved := &record{entry: r.entry, at: r.at, exact: r.exact}
		moved.entry.Path = newName
		s.index.put(&record{entry: filemq.Entry{Path: oldName, Deleted: true, ModTime: time.Now()}})
		s.index.put(moved)
	}
	return s.files.sync(path.Dir(to))
}

// nameCacheTime bounds how long a system believes in a spelling of a folder that was renamed by
// another one. With drivers in FUSE, that takes a second.
const nameCacheTime = 2 * time.Second

// changeCase renames a file or a folder to a name that the file system takes for the same.
func (f folder) changeCase(from, to string) error {
	err := f.root.Rename(filepath.FromSlash(from), filepath.FromSlash(to))
	if done, _ := f.listed(to); err == nil && done {
		return nil
	}
	// Some systems refuse such a rename, or do nothing. A crash leaves the detour in plain sight.
	detour := filepath.FromSlash(to + ".renaming")
	if _, err := f.root.Lstat(detour); err == nil {
		return fmt.Errorf("%q cannot be renamed: %q is in the way", from, detour)
	}
	if err := f.root.Rename(filepath.FromSlash(from), detour); err != nil {
		return err
	}
	for begin := time.Now(); ; time.Sleep(nameCacheTime / 20) {
		err := f.root.Rename(detour, filepath.FromSlash(to))
		if err == nil {
			return nil
		}
		if !errors.Is(err, fs.ErrExist) || time.Since(begin) > nameCacheTime {
			return errors.Join(err, f.root.Rename(detour, filepath.FromSlash(from)))
		}
	}
}
