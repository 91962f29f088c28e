package filestore

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// FollowRename makes room for a file whose name changed only in case, on a file system that
// ignores case. It calls before first, and stops if that fails. Create performs the same rename:
// see fileguard.Terms.BeforeRename. before may be nil.
//
// Two names that differ in case or normalization may also be two distinct files at the sender, and then one must not
// replace the other. The change is therefore treated as a rename only if the old name has the same
// content or was deleted. Otherwise, it remains a conflict.
func (s *Store) FollowRename(want filemq.Entry, before func(fileguard.Rename) error) error {
	if s.rules.check(want.Path) != nil || s.cfg.ReadOnly {
		return nil // Create reports that
	}
	s.names.Lock()
	defer s.names.Unlock()
	if _, err := s.lookUp(want.Path); !errors.Is(err, errSpelling) {
		return nil
	}
	old := (&spellings{store: s}).actual(want.Path)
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

// wasRenamed reports whether want matches what the store has, or had, under the name old.
func (s *Store) wasRenamed(old string, want *filemq.Entry) bool {
	r := s.index.get(old)
	if r == nil {
		return false
	}
	hasSameContent := !want.SHA256.IsZero() && r.entry.SHA256 == want.SHA256
	return r.entry.Deleted || hasSameContent
}

// respell gives a file or a directory a name that differs only in case or normalization, and updates
// the index. The caller must hold names.
func (s *Store) respell(cause, from, to string, before func(fileguard.Rename) error) error {
	rename := fileguard.Rename{Cause: cause, Files: map[string]string{}}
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
	s.moveDirs(from, to)
	s.index.claim(to)
	for oldName, newName := range rename.Files {
		s.moveRecord(oldName, newName)
	}
	return s.files.sync(path.Dir(to))
}

// nameCacheTime is the maximum time for which the system may cache the old spelling of a renamed
// directory. FUSE drivers cache it for a second.
const nameCacheTime = 2 * time.Second

// changeCase renames a file or directory to a name that the file system treats as equal.
func (f directory) changeCase(from, to string) error {
	err := f.root.Rename(filepath.FromSlash(from), filepath.FromSlash(to))
	if done, _ := f.listed(to); err == nil && done {
		return nil
	}
	// Some systems reject or ignore such a rename, so go through a temporary name. That name is not
	// hidden, so the user can find the file after a crash.
	detour := filepath.FromSlash(to + ".renaming")
	if _, err := f.root.Lstat(detour); err == nil {
		return fmt.Errorf("cannot rename %q: %q already exists", from, detour)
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
