package dirstore

import (
	"cmp"
	"context"
	"path"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// ownedDirsBelow implements hooks.Store.OwnedDirs.
func (s *Store) ownedDirsBelow(ctx context.Context, prefix string) map[string]string {
	marks := map[string]string{}
	for _, key := range s.ownedDirs.Keys(strings.TrimSuffix(prefix, "/")) {
		dir := strings.TrimSuffix(key, emptyMark)
		if r := s.recordOf(dir); r.owner() == disk.OwnerMode(ctx) && strings.HasPrefix(dir+"/", prefix) {
			marks[dir] = r.Mirror
		}
	}
	return marks
}

// markDir implements hooks.Store.MarkDir.
func (s *Store) markDir(ctx context.Context, dir, mark string) error {
	s.names.Lock()
	defer s.names.Unlock()
	r := s.recordOf(dir)
	if r.owner() != disk.OwnerMode(ctx) {
		return nil
	}
	r.Mirror = mark
	return wrap(dir, s.ownedDirs.Put(r))
}

// removeDirs implements hooks.Store.RemoveDirs.
func (s *Store) removeDirs(ctx context.Context, dirs []string) (err error) {
	for _, dir := range dirs {
		err = cmp.Or(err, s.releaseDir(ctx, dir))
		s.flushed.forget(path.Dir(dir), 1)
	}
	if len(dirs) > 0 {
		err = cmp.Or(err, s.awaitFlushed(dirs...), s.files.sync("."))
	}
	return err
}

// treeLimit implements hooks.Store.Limit.
func (s *Store) treeLimit(name string) disk.Limit {
	s.names.Lock()
	defer s.names.Unlock()
	limit, _ := s.limitOf(name) // After an error, no mode seems right, so they are all set again.
	return limit
}
