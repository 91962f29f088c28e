package dirstore

import (
	"context"
	"fmt"
	"strings"

	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// An ownedDir is a record in the file ownedDirsName.
type ownedDir struct {
	Name   string `json:"name"`
	Sender string `json:"sender,omitempty"`
	// ID distinguishes the directory from a later one with its name. It is empty if it is unknown.
	ID string `json:"id,omitempty"`
}

func (d ownedDir) Key() string       { return d.Name }
func (d ownedDir) IsTombstone() bool { return d.Sender == "" }

// recordOf returns the record of a directory, or a tombstone.
func (s *Store) recordOf(dir string) ownedDir {
	r, isKnown := s.ownedDirs.Get(dir)
	if !isKnown {
		r, _ = s.ownedDirs.Get(dir + emptyMark)
	}
	return r
}

// dirID returns the value for ownedDir.ID, or "" if the name is not that of a directory.
func (s *Store) dirID(dir string) string {
	info, err := s.files.lstat(dir)
	if err != nil || !info.IsDir() {
		return ""
	}
	return fmt.Sprintf("%d-%d", stampOf(info).inode, birthTime(s.pathOf(dir)))
}

// identify adds the ID to the record of a directory that may be the top of a received tree, directly in the inbox
// or in the directory of a group. The caller must hold names.
func (s *Store) identify(dir string) {
	cfg := hooks.Of(&s.cfg)
	if !cfg.Archive || cfg.Preserve != hooks.LimitedModes || strings.Count(dir, "/") > 1 {
		return
	}
	r := s.recordOf(dir)
	r.ID = s.dirID(dir)
	_ = s.ownedDirs.Put(r) // See ownedDirsName for the effect of an error.
}

// dirOwner implements hooks.Store.DirOwner.
func (s *Store) dirOwner(dir string) string {
	r := s.recordOf(dir)
	if r.ID != "" && r.ID != s.dirID(dir) {
		return ""
	}
	return r.Sender
}

// claimDir implements hooks.Store.ClaimDir.
func (s *Store) claimDir(ctx context.Context, dir string) error {
	s.names.Lock()
	defer s.names.Unlock()
	if !s.files.isDirectory(dir) {
		return nil
	}
	if s.ownerOf(dir) != disk.OwnerMode(ctx) {
		if err := s.recordDir(ctx, dir, false); err != nil {
			return wrap(dir, err)
		}
	}
	s.identify(dir)
	return nil
}
