package filestore

import (
	"io/fs"
	"maps"
	"path"
	"strings"
	"unique"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// Users restrict, replace or remove a secret before they open its directory, but the directory's new mode arrives with
// whichever file comes first. So before a directory opens, its copies are closed to those who could not enter it, which
// takes nothing from anyone. Each copy opens again when it is announced as part of the open directory.

// enterBits are the permissions with which the group and others reach the files in a directory.
const enterBits fs.FileMode = 0o011

// openings is guarded by Store.names. Its zero value is not ready: see newOpenings.
type openings struct {
	announced map[string]unique.Handle[announcement] // the last one of each copy
	closed    map[string]closedFile
	dirs      map[string]opening
}

// An announcement is a filemq.Entry.Modes, and the fileguard.Terms.Run that it came with.
type announcement struct{ modes, run string }

func newOpenings() openings {
	return openings{announced: map[string]unique.Handle[announcement]{}, closed: map[string]closedFile{}, dirs: map[string]opening{}}
}

// An opening is a directory whose copies have been closed.
type opening struct {
	newcomers fs.FileMode // all bits of the classes that gain access
	blockers  []string    // the copies that could not be closed
}

// A closedFile is a copy that has lost permissions to an opening.
type closedFile struct {
	bits          fs.FileMode
	before, after stamp
}

// isOnlyClosed reports whether a file differs from an earlier stamp only because it has been closed.
func (o *openings) isOnlyClosed(name string, before, now stamp) bool {
	c, isClosed := o.closed[name]
	return isClosed && c.before == before && c.after == now
}

// noteModes records the modes with which the present content of a copy is announced, and returns the permissions that
// an opening has taken from it. The caller must hold names.
func (s *Store) noteModes(name, modes, run string) (withheld fs.FileMode) {
	if !s.preservesModes() {
		return 0
	}
	o := &s.openings
	if len(o.announced) > 2*s.index.count() {
		maps.DeleteFunc(o.announced, func(name string, _ unique.Handle[announcement]) bool { return !s.index.has(name) })
		maps.DeleteFunc(o.closed, func(name string, _ closedFile) bool { return !s.index.has(name) })
	}
	o.announced[name] = unique.Make(announcement{modes, run})
	withheld = o.closed[name].bits
	delete(o.closed, name)
	return withheld
}

// announcedIn returns the permissions that a copy was announced with, for the classes that could then enter dir.
func (o *openings) announcedIn(dir, name string) fs.FileMode {
	last, isKnown := o.announced[name]
	if !isKnown {
		return 0
	}
	modes := disk.ParseModes(last.Value().modes)
	if level := strings.Count(name[len(dir):], "/"); level < len(modes) {
		return modes[0].Mode & (modes[level].Mode & enterBits * 0o7)
	}
	return 0
}

// prepareOpening closes the copies in a directory that is about to get a mode, and reports whether it may. The caller
// must hold names.
func (s *Store) prepareOpening(terms *fileguard.Terms, dir string, has, wanted fs.FileMode) bool {
	newcomers := wanted &^ has & enterBits * 0o7
	if newcomers == 0 || terms.MayBeSecret == nil {
		delete(s.openings.dirs, dir)
		return true
	}
	isClosed := func(name string) bool {
		return !terms.MayBeSecret(name) || s.closeCopy(name, newcomers&^s.openings.announcedIn(dir, name))
	}
	o := s.openings.dirs[dir]
	if o.newcomers != newcomers { // Each file of the directory leads here until it has opened.
		o = opening{newcomers, s.closeBelow(dir, newcomers, isClosed)}
		if len(o.blockers) > 0 {
			s.log.Warn("a directory stays private until a copy that has hard links, or cannot be restricted, is confirmed, replaced or removed",
				"directory", dir, "file", o.blockers[0])
		}
	}
	for len(o.blockers) > 0 && isClosed(o.blockers[0]) {
		o.blockers = o.blockers[1:]
	}
	s.openings.dirs[dir] = o
	return len(o.blockers) == 0
}

// closeBelow calls isClosed for the files that newcomers could reach through top, and returns those that are not.
func (s *Store) closeBelow(top string, newcomers fs.FileMode, isClosed func(name string) bool) (blockers []string) {
	// The scanner reports the directories that cannot be read.
	_ = fs.WalkDir(s.files.root.FS(), top, func(name string, entry fs.DirEntry, err error) error {
		switch name = s.claimedName(name); {
		case err != nil || name == top:
		case entry.IsDir():
			if info, err := s.files.lstat(name); err != nil || info.Mode()&newcomers&enterBits == 0 {
				return fs.SkipDir
			}
		case entry.Type().IsRegular() && !isClosed(name):
			blockers = append(blockers, name)
		}
		return nil
	})
	return blockers
}

// closeCopy removes permissions from a file, and reports whether it lacks them now. It leaves a file with hard links
// alone, because its other names would lose them too.
func (s *Store) closeCopy(name string, bits fs.FileMode) bool {
	info, err := s.files.lstat(name)
	if err != nil || !info.Mode().IsRegular() || info.Mode()&bits == 0 {
		return true
	}
	limited := disk.AccessOf(info)
	limited.Mode &^= bits
	if s.changeFile(name, info, disk.Copy{Source: limited}) != nil {
		return false
	}
	after, err := s.files.lstat(name)
	if err != nil {
		return true
	}
	s.openings.closed[name] = closedFile{s.openings.closed[name].bits | info.Mode()&bits, stampOf(info), stampOf(after)}
	return after.Mode()&bits == 0
}

// reopenEdited returns to a modified copy those withheld permissions that its source has. The caller must hold names.
func (s *Store) reopenEdited(terms *fileguard.Terms, name string, modes []disk.Access, withheld fs.FileMode) error {
	if len(modes) == 0 || (withheld == 0 && len(s.openings.dirs) == 0) {
		return nil
	}
	if err := s.setDirModes(terms, path.Dir(name), modes[1:]); err != nil {
		return err
	}
	if info, err := s.files.lstat(name); err == nil && info.Mode().IsRegular() {
		access := disk.AccessOf(info)
		access.Mode |= withheld & modes[0].ModeFor(access.Group)
		_ = s.changeFile(name, info, disk.Copy{Source: access}) // With hard links, it stays closed.
	}
	return nil
}

// noteCommit handles a file that has just replaced any copy that kept its directories closed. The caller must hold names.
func (s *Store) noteCommit(c *pendingCommit) {
	s.noteModes(c.entry.Path, c.part.modes, c.terms.Run)
	if len(s.openings.dirs) == 0 {
		return
	}
	if modes := disk.ParseModes(c.part.modes); len(modes) > 0 {
		_ = s.setDirModes(&c.terms, path.Dir(c.entry.Path), modes[1:]) // The same call has just succeeded.
	}
}
