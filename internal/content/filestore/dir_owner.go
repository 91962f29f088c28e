package filestore

import (
	"cmp"
	"fmt"
	"strings"
)

// An ownedDir is a record in the file ownedDirsName.
type ownedDir struct {
	Name   string `json:"name"`
	Sender string `json:"sender,omitempty"` // may begin with sharedMark
	// Tree is the owner of a top directory, who may put hidden names and links below it.
	Tree string `json:"tree,omitempty"`
	// ID distinguishes that directory from a later one with its name. It is empty while it is being created.
	ID string `json:"id,omitempty"`
	// Mirror is the Tree.Mark of the last mirror that has had the directory in its source.
	Mirror string `json:"mirror,omitempty"`
	// IsAdopted means that a top directory was handed over, and IsGroupWritable that a group then shared a directory of
	// its tree. The umask does not limit the group's permissions in such a tree.
	IsAdopted       bool `json:"adopted,omitempty"`
	IsGroupWritable bool `json:"group_writable,omitempty"`
}

// sharedMark begins the sender of an adopted directory that may contain the files of others, and therefore must
// not gain permissions.
const sharedMark = "shared with "

// owner returns for whom the directory counts as created.
func (d ownedDir) owner() string { return strings.TrimPrefix(d.Sender, sharedMark) }

func (d ownedDir) Key() string       { return d.Name }
func (d ownedDir) IsTombstone() bool { return d.Sender == "" && d.Tree == "" }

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
	return fmt.Sprintf("%d-%d", stampOf(info).inode, BirthTime(s.pathOf(dir)))
}

// mayBeTop reports whether a directory may be the top of a received tree: it is directly in the inbox, or in
// the directory of a group.
func (s *Store) mayBeTop(dir string) bool { return s.receivesTrees() && strings.Count(dir, "/") <= 1 }

// receivesTrees reports whether the store is an inbox that accepts hidden names and links.
func (s *Store) receivesTrees() bool { return s.cfg.Archive && s.cfg.Preserve == LimitedModes }

// identify completes the record of a new top directory. The caller must hold names.
func (s *Store) identify(dir string) {
	if !s.mayBeTop(dir) {
		return
	}
	if r := s.recordOf(dir); r.Tree != "" && r.ID == "" {
		r.ID = s.dirID(dir)
		_ = s.ownedDirs.Put(r) // The next pruneDirs tries again.
	}
}

// TreeOwner returns for whom a top directory was created or claimed, with Config.Archive. It returns ""
// if that is unknown, or the directory has been replaced since. It takes no lock.
func (s *Store) TreeOwner(dir string) string {
	r := s.recordOf(dir)
	if r.ID != "" && r.ID != s.dirID(dir) {
		return ""
	}
	return r.Tree
}

// ClaimTree sets the TreeOwner of a directory, if it exists and has none.
func (s *Store) ClaimTree(dir, owner string) error {
	s.names.Lock()
	defer s.names.Unlock()
	if !s.files.isDirectory(dir) || s.TreeOwner(dir) != "" {
		return nil
	}
	r := s.recordOf(dir)
	return wrap(dir, s.ownedDirs.Put(ownedDir{Name: cmp.Or(r.Name, dir), Sender: r.Sender, Tree: owner, ID: s.dirID(dir)}))
}

// HandOverDir makes an existing directory count as created for owner. If it is shared with the files of others, it gains no
// permissions.
func (s *Store) HandOverDir(dir, owner string, isShared bool) error {
	s.names.Lock()
	defer s.names.Unlock()
	r := s.recordOf(dir)
	r.Name = cmp.Or(r.Name, dir)
	r.Sender = owner
	if isShared {
		r.Sender = sharedMark + r.Sender
	}
	return wrap(dir, s.ownedDirs.Put(r))
}

// HandOverTree is HandOverDir for a shared top directory, and also sets its TreeOwner and its Limit.
func (s *Store) HandOverTree(dir, owner string, isGroupWritable bool) error {
	s.names.Lock()
	defer s.names.Unlock()
	return wrap(dir, s.ownedDirs.Put(ownedDir{
		Name: cmp.Or(s.recordOf(dir).Name, dir), Sender: sharedMark + owner, Tree: owner, ID: s.dirID(dir),
		IsAdopted: true, IsGroupWritable: isGroupWritable,
	}))
}

// isReplacedTop reports whether a top directory may no longer be the one that was created for its sender.
func (s *Store) isReplacedTop(dir string) bool {
	isTop := !strings.Contains(dir, "/") || strings.HasPrefix(dir, "@")
	r := s.recordOf(dir)
	return isTop && r.Tree != "" && s.TreeOwner(dir) != r.Sender
}

// OwnsDir reports whether a directory counts as created for owner, and whether it is also not shared.
func (s *Store) OwnsDir(dir, owner string) (isOwn, isExclusive bool) {
	r := s.recordOf(s.claimedName(dir))
	return r.owner() == owner, r.Sender == owner
}
