package filestore

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"strings"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// ownedDirsName is the file in which a store records for whom it has created
// each directory. It is not flushed, because a lost record only keeps a directory from following the mode
// of its source, from being removed, or from receiving hidden names and links.
const ownedDirsName = ownDir + "/directories"

// maxEmptyDirs limits the directories that peers can create without sending a file.
const maxEmptyDirs = 10_000

// emptyMark ends the name in the record of a directory that counts toward maxEmptyDirs.
const emptyMark = "/"

// loadOwnedDirs opens the records, unless the store is a source.
func (s *Store) loadOwnedDirs() (err error) {
	if s.cfg.AnnouncesModes {
		return nil
	}
	_, statErr := s.files.lstat(ownedDirsName)
	s.ownedDirs, err = appendfile.Open[ownedDir](s.cfg.Dir, filepath.FromSlash(ownedDirsName), nil)
	if err != nil {
		return err
	}
	s.ownedDirs.Damage().Report(s.log, "the modes of some directories may no longer follow their source")
	if s.cfg.Preserve == ExactModes && errors.Is(statErr, fs.ErrNotExist) {
		err = s.inheritDirs()
	}
	s.pruneDirs()
	return err
}

// inheritDirs takes over the directories of a mirror from a release that did not record them: those that
// contain copies, and those that have contained some and that the source still has.
func (s *Store) inheritDirs() error {
	for name, r := range s.index.records { // nothing else uses the index yet
		for dir := path.Dir(name); dir != "." && s.ownerOf(dir) == ""; dir = path.Dir(dir) {
			if r.entry.Deleted && s.cfg.SourceHasDir != nil && !s.cfg.SourceHasDir(dir) {
				continue
			}
			if err := s.ownedDirs.Put(ownedDir{Name: dir, Sender: fileguard.AnyOwner}); err != nil {
				return err
			}
		}
	}
	return nil
}

// makeDirs creates the missing directories of a name. If the name ends in emptyMark, they count toward
// maxEmptyDirs. modes are those of the entry, and may be nil. The caller must hold names.
func (s *Store) makeDirs(terms *fileguard.Terms, name string, modes []disk.Access) error {
	existing := path.Dir(name)
	for existing != "." && !s.files.isDirectory(existing) {
		existing = path.Dir(existing)
	}
	for i, r := range name {
		if exists := existing != "." && i <= len(existing); r != '/' || exists {
			continue
		}
		dir := name[:i]
		mode := fs.ModePerm
		if above := strings.Count(strings.TrimSuffix(name, emptyMark)[i:], "/"); above < len(modes) {
			mode = s.newDirMode(dir, modes[above])
		}
		// The record comes first, or else a kill could leave a directory that seems to be the user's.
		err := s.recordDir(terms, dir, strings.HasSuffix(name, emptyMark))
		if err == nil {
			err = s.files.root.Mkdir(filepath.FromSlash(dir), mode)
		}
		if err == nil {
			s.flushed.forget(dir, 1)
			s.caseExact[dir] = true
			s.identify(dir)
			continue
		}
		s.forgetDir(dir)
		if !errors.Is(err, fs.ErrExist) {
			return err
		}
		if !s.files.isDirectory(dir) {
			return fmt.Errorf("%q exists and is not a directory: %w", dir, fs.ErrExist)
		}
	}
	return nil
}

// recordDir records for whom a directory is created. The caller must hold names.
func (s *Store) recordDir(terms *fileguard.Terms, dir string, isEmpty bool) error {
	if s.ownedDirs == nil {
		return nil
	}
	s.forgetDir(dir)
	r := ownedDir{Name: dir, Sender: terms.DirOwner(), Mirror: terms.Mark(dir)}
	if s.mayBeTop(dir) {
		r.Tree = r.Sender
	}
	if isEmpty {
		r.Name += emptyMark
	}
	s.index.claim(dir)
	err := s.ownedDirs.Put(r)
	if err == nil && isEmpty {
		s.emptyDirs++
	}
	return err
}

// moveDirs renames the records of a directory, and of those below it. The caller must hold names.
func (s *Store) moveDirs(from, to string) {
	if s.ownedDirs == nil {
		return
	}
	for _, r := range s.ownedDirs.All() {
		if rest, ok := strings.CutPrefix(r.Name, from); ok && (rest == "" || rest[0] == '/') {
			// See ownedDirsName for the effect of an error.
			_ = s.ownedDirs.Put(ownedDir{Name: r.Name})
			r.Name = to + rest
			s.index.claim(strings.TrimSuffix(r.Name, emptyMark))
			_ = s.ownedDirs.Put(r)
		}
	}
}

// ownerOf returns for whom a directory was created, or "".
func (s *Store) ownerOf(dir string) string { return s.recordOf(dir).owner() }

// keepsDir reports whether a directory stays when a deletion leaves it empty. A store that preserves modes
// removes only those that it has created. The caller must hold names.
func (s *Store) keepsDir(dir string) bool {
	return s.preservesModes() && s.ownerOf(dir) == ""
}

// forgetDir removes the record of a directory. The caller must hold names.
func (s *Store) forgetDir(dir string) {
	if s.ownedDirs == nil {
		return
	}
	if _, isEmpty := s.ownedDirs.Get(dir + emptyMark); isEmpty {
		s.emptyDirs--
	}
	s.index.unclaim(dir)
	// After an error, the next pruneDirs tries again.
	_ = s.ownedDirs.Put(ownedDir{Name: dir})
	_ = s.ownedDirs.Put(ownedDir{Name: dir + emptyMark})
}

// setDirModes applies modes to dir and its parents.
// A directory of the local user or another sender can only lose group and other permissions, so that a
// sender can protect its own files, but cannot unlock the directory. The same applies to one with sharedMark.
// The caller must hold names.
func (s *Store) setDirModes(terms *fileguard.Terms, dir string, modes []disk.Access) error {
	for i := 0; i < len(modes) && dir != "."; i++ {
		info, err := s.files.lstat(dir)
		if err != nil {
			return err
		}
		has := disk.AccessOf(info)
		rule, err := s.copyOf(dir, modes[i], has, ownerDirBits)
		if err != nil {
			return err
		}
		isOwn, isExclusive := s.OwnsDir(dir, terms.DirOwner())
		gains := rule.Source.Mode.Perm()&^info.Mode() != 0
		mayFollow := isExclusive && (!gains || !s.isReplacedTop(dir))
		switch {
		case mayFollow && s.prepareOpening(terms, dir, has.Mode, rule.Source.Mode):
		case !isOwn && info.Mode()&fs.ModeSticky != 0: // several users share it
			rule.Source = has
		default:
			anyGain := disk.Limit{Allowed: fs.ModePerm, IsAdopted: s.recordOf(treeentry.TopOf(dir)).IsAdopted}
			rule.Source = has
			rule.Source.Mode &= anyGain.Of(modes[i], has).ModeFor(has.Group) | ownerDirBits
		}
		s.change(dir, info, rule)
		dir = path.Dir(dir)
	}
	return nil
}

// makeEmptyDir creates a directory with its parents, and applies modes. The caller must hold names.
func (s *Store) makeEmptyDir(terms *fileguard.Terms, dir string, modes []disk.Access) error {
	owner := terms.DirOwner()
	isMirror := s.cfg.Preserve == ExactModes
	if err := s.checkClaims(dir); err != nil && !isMirror { // Its owner is recorded under the other spelling.
		return err
	}
	if s.files.isDirectory(dir) {
		// Nothing arrives in another's directory, so only the sender's parents follow their source.
		for !isMirror && len(modes) > 0 && s.ownerOf(dir) != owner {
			dir = path.Dir(dir)
			modes = modes[1:]
		}
		return s.setDirModes(terms, dir, modes)
	}
	if err := cmp.Or(s.Moved(), terms.CheckPermission()); err != nil {
		return err
	}
	if !isMirror && s.files.hasLinks { // Another spelling, such as GIT~1, would bypass the rules for hidden names.
		if _, err := s.lookUp(dir); errors.Is(err, errSpelling) {
			return err
		}
	}
	if !isMirror {
		if err := s.checkDirRoom(dir); err != nil {
			return err
		}
	}
	err := s.makeDirs(terms, dir+emptyMark, modes)
	if err == nil {
		err = s.setDirModes(terms, dir, modes)
	}
	return nameRefused(dir, err)
}

// checkDirRoom returns an error if a limit does not allow dir and its missing parents. The caller
// must hold names.
func (s *Store) checkDirRoom(dir string) error {
	if free, ok := disk.FreeBytes(s.files.root); ok && free < s.cfg.Room.Reserve {
		return fmt.Errorf("%w: the free disk space is below the reserve", filemq.ErrFull)
	}
	needed := 0
	for ; dir != "." && !s.files.isDirectory(dir); dir = path.Dir(dir) {
		needed++
	}
	if s.emptyDirs+needed > maxEmptyDirs {
		return fmt.Errorf("%w: the limit of %d empty directories has been reached: remove some, and restart the receiver", filemq.ErrFull, maxEmptyDirs)
	}
	return nil
}

// ReleaseDir removes a directory if it is empty, and was created for owner.
func (s *Store) ReleaseDir(dir, owner string) error {
	if !s.preservesModes() {
		return nil
	}
	s.names.Lock()
	defer s.names.Unlock()
	if dir = s.claimedName(dir); s.ownerOf(dir) != owner {
		return nil
	}
	return s.removeDir(dir)
}

// removeDir removes a directory with its record, unless it has entries. The caller must hold names.
func (s *Store) removeDir(dir string) error {
	if s.files.isDirectory(dir) {
		err := s.files.root.Remove(filepath.FromSlash(dir))
		if errors.Is(err, fs.ErrExist) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	delete(s.caseExact, dir)
	s.forgetDir(dir)
	return nil
}

// pruneDirs forgets the directories that no longer exist.
func (s *Store) pruneDirs() {
	s.names.Lock()
	defer s.names.Unlock()
	all := s.ownedDirs.All()
	s.emptyDirs = 0
	for i := len(all) - 1; i >= 0; i-- { // subdirectories first
		dir, isEmpty := strings.CutSuffix(all[i].Name, emptyMark)
		if isEmpty {
			s.emptyDirs++
		}
		if !s.files.isDirectory(dir) {
			_ = s.removeDir(dir) // The next call tries again.
		} else {
			s.index.claim(dir)
			s.identify(dir)
		}
	}
}
