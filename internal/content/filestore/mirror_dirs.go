package filestore

import (
	"cmp"
	"context"
	"path"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// OwnedDirs returns the mark of each directory that was created for the owner, if its name with a final
// slash begins with prefix. MarkDir sets that mark: see fileguard.Mirror.
func (s *Store) OwnedDirs(ctx context.Context, prefix string) map[string]string {
	marks := map[string]string{}
	for _, key := range s.ownedDirs.Keys(strings.TrimSuffix(prefix, "/")) {
		dir := strings.TrimSuffix(key, emptyMark)
		if r := s.recordOf(dir); r.owner() == disk.OwnerMode(ctx) && strings.HasPrefix(dir+"/", prefix) {
			marks[dir] = r.Mirror
		}
	}
	return marks
}

// MarkDir sets the mark of a directory: see fileguard.Mirror.
func (s *Store) MarkDir(ctx context.Context, dir, mark string) error {
	s.names.Lock()
	defer s.names.Unlock()
	r := s.recordOf(dir)
	if r.owner() != disk.OwnerMode(ctx) {
		return nil
	}
	r.Mirror = mark
	return wrap(dir, s.ownedDirs.Put(r))
}

// RemoveDirs calls ReleaseDir for each directory, and flushes the result.
func (s *Store) RemoveDirs(ctx context.Context, dirs []string) (err error) {
	for _, dir := range dirs {
		err = cmp.Or(err, s.ReleaseDir(ctx, dir))
		s.flushed.forget(path.Dir(dir), 1)
	}
	if len(dirs) > 0 {
		err = cmp.Or(err, s.AwaitFlushed(dirs...), s.files.sync("."))
	}
	return err
}

// Limit returns the limit for the modes in the tree that contains a name.
func (s *Store) Limit(name string) disk.Limit {
	s.names.Lock()
	defer s.names.Unlock()
	limit, _ := s.limitOf(name) // After an error, no mode seems right, so they are all set again.
	return limit
}
