package filestore

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"runtime"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// Even a store that does not preserve modes keeps a private source private. A new entry gives group and others no
// permission that its source lacks. An existing one keeps its mode, except for those who cannot read the source.

// The permission bits of the group and of others.
const (
	groupBits fs.FileMode = 0o070
	otherBits fs.FileMode = 0o007
	readBits  fs.FileMode = 0o444
)

// unreadableClasses returns all bits of the group, and all bits of others, if mode does not let them read.
func unreadableClasses(mode fs.FileMode) (bits fs.FileMode) {
	for _, class := range [...]fs.FileMode{groupBits, otherBits} {
		if mode&class&readBits == 0 {
			bits |= class
		}
	}
	return bits
}

// isPublic reports whether the group and others can read a source.
func isPublic(source disk.Access) bool { return unreadableClasses(source.Mode) == 0 }

// groupOfNew returns the group of a new entry in dir.
func groupOfNew(dir disk.Access) int {
	isBSD := runtime.GOOS != "linux" && runtime.GOOS != "android" // every directory passes its group on
	if dir.IsSetgid() || isBSD {
		return dir.Group
	}
	return os.Getegid()
}

// limitedFileRule is like fileRule, for a store that does not preserve modes. source only withholds permissions.
func (s *Store) limitedFileRule(dir disk.Access, old fs.FileInfo, source disk.Access) (disk.Copy, error) {
	rule, err := s.fileRule(dir, old)
	if rule.Replaced != nil {
		rule.Source.Mode &^= unreadableClasses(source.ModeFor(rule.Replaced.Group))
		return rule, err
	}
	group := groupOfNew(dir)
	rule.Source.Mode &= source.ModeFor(group) | ownerDirBits
	if source.Group == group && source.GroupOnlyBits()&rule.Source.Mode != 0 {
		rule.Source.Group = group // in case the file cannot get it
	}
	return rule, err
}

// newDirMode returns the mode with which a directory is created, before the umask. It is never more open than its
// source, because a program that has opened it once can list it forever. The caller must hold names.
func (s *Store) newDirMode(dir string, source disk.Access) fs.FileMode {
	group := disk.AnyGroup
	if source.GroupOnlyBits() != 0 {
		if parent, err := s.files.lstat(path.Dir(dir)); err == nil {
			group = groupOfNew(disk.AccessOf(parent))
		}
	}
	return source.ModeFor(group) | ownerDirBits
}

// noLimit is the access of a directory that everyone may enter.
var noLimit = disk.Access{Mode: fs.ModePerm, Group: disk.AnyGroup}

// followDirModes applies modes to dir and its parents, before a file arrives in it. A store that does not preserve
// modes changes only the directories that it has created for this sender. If another one is more open than its source,
// the entries in it are closed instead, so the file must be disk.Access.Behind limit. The caller must hold names.
func (s *Store) followDirModes(terms *fileguard.Terms, dir string, modes []disk.Access) (limit disk.Access, err error) {
	if s.preservesModes() {
		return noLimit, s.setDirModes(terms, dir, modes)
	}
	if len(modes) == 0 {
		return noLimit, nil
	}
	above, err := s.followDirModes(terms, path.Dir(dir), modes[1:]) // The store's directory stands for all beyond it.
	source := modes[0].Behind(above)
	const listAndEnter = 0o055
	if err != nil || source.Mode&listAndEnter == listAndEnter {
		return noLimit, err
	}
	info, err := s.files.lstat(dir)
	if err != nil {
		return noLimit, err
	}
	isOwn := s.ownedDirs != nil && s.ownerOf(dir) == terms.DirOwner()
	if isOwn && info.Mode()&fs.ModeSticky == 0 { // several users share a sticky one
		s.limitDir(dir, info, source)
	} else if info.Mode()&enterBits&^source.ModeFor(disk.AccessOf(info).Group) != 0 {
		return source, nil
	}
	return noLimit, nil
}

// limitDir closes a directory to those who cannot read its source. They may still enter it if the source allows
// that. The caller must hold names.
func (s *Store) limitDir(dir string, info fs.FileInfo, source disk.Access) {
	limited := disk.AccessOf(info)
	allowed := source.ModeFor(limited.Group)
	closed := unreadableClasses(allowed) | unreadableClasses(allowed<<2) // They cannot list it, or cannot enter it.
	limited.Mode &^= closed &^ allowed
	s.change(dir, info, disk.Copy{Source: limited})
}

// limitCopy closes an unchanged copy and its directories to those who cannot read their sources. The caller must
// hold names.
func (s *Store) limitCopy(terms *fileguard.Terms, name string, info fs.FileInfo, modes []disk.Access) error {
	limit, err := s.followDirModes(terms, path.Dir(name), modes[1:])
	limited := disk.AccessOf(info)
	limited.Mode &^= unreadableClasses(modes[0].Behind(limit).ModeFor(limited.Group))
	return cmp.Or(s.changeFile(name, info, disk.Copy{Source: limited}), err)
}
