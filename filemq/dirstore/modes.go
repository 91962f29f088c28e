package dirstore

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// The permission bits that the owner of a copy always has. A partial file has no others.
const (
	ownerFileBits fs.FileMode = 0o600
	ownerDirBits  fs.FileMode = 0o700
)

// announcedModes returns the modes of a published file, or "" if the store does not announce them.
func (s *Store) announcedModes(info fs.FileInfo) string {
	if !hooks.Of(&s.cfg).AnnouncesModes {
		return ""
	}
	return disk.FileModes(disk.AccessOf(info))
}

// loadModes adds the modes to the records of linked files from the journal, which does not store them.
func (s *Store) loadModes() {
	if !hooks.Of(&s.cfg).AnnouncesModes {
		return
	}
	for _, r := range s.index.records { // nothing else uses the index yet
		if r.at.link == "" {
			continue // see noteFirstSight
		}
		if info, err := os.Stat(r.at.link); err == nil {
			r.entry.Modes = s.announcedModes(info)
		}
	}
}

// preservesModes reports whether copies get the modes of their sources. Otherwise, those only limit them.
func (s *Store) preservesModes() bool { return hooks.Of(&s.cfg).Preserve != hooks.NoModes }

// probeAccess returns the owner and group of a new partial file, and the permission bits that the umask,
// or a default ACL, allows for it. It creates a file to find out, because the umask cannot be read
// without changing it. The caller must hold names.
func (s *Store) probeAccess() (disk.Access, error) {
	if s.probed.Mode != 0 {
		return s.probed, nil
	}
	const name = "umask" // if a crash leaves it behind, loadParts removes it
	file, err := s.partDir.root.OpenFile(name, os.O_RDONLY|os.O_CREATE, fs.ModePerm)
	if err != nil {
		return disk.Access{}, disk.Explain(partDirName, err)
	}
	info, err := file.Stat()
	if err == nil {
		s.probed = disk.AccessOf(info)
	}
	return s.probed, errors.Join(err, file.Close(), s.partDir.discard(name))
}

// copyOf returns the rule for a copy with the announced access, to which it adds ownerBits. The caller
// must hold names.
func (s *Store) copyOf(announced disk.Access, ownerBits fs.FileMode) (rule disk.Copy, err error) {
	rule = disk.Copy{Source: announced, IsMirror: hooks.Of(&s.cfg).Preserve == hooks.ExactModes}
	if !rule.IsMirror {
		if announced.GroupOnlyBits() == 0 { // before the umask takes permissions from others
			rule.Source.Group = disk.AnyGroup
		}
		var allowed disk.Access
		allowed, err = s.probeAccess()
		rule.Source.Mode &= allowed.Mode
	}
	rule.Source.Mode |= ownerBits
	return rule, err
}

// fileRule returns the rule for a received file in dir. Its mode is that in modes, that of the file that it
// replaces, or that of any new file. The caller must hold names.
func (s *Store) fileRule(dir disk.Access, old fs.FileInfo, modes []disk.Access) (rule disk.Copy, err error) {
	if len(modes) > 0 {
		rule, err = s.copyOf(modes[0], ownerFileBits)
	} else {
		var allowed disk.Access
		allowed, err = s.probeAccess()
		rule.Source = disk.Access{Mode: allowed.Mode&0o666 | ownerFileBits, Group: disk.AnyGroup}
	}
	rule.Dir = dir
	if old == nil {
		return rule, err
	}
	replaced := disk.AccessOf(old)
	if !replaced.IsPlantedIn(dir) {
		rule.Replaced = &replaced
	}
	switch {
	case len(modes) > 0:
	case rule.Replaced != nil:
		rule.Source = replaced
	default: // it can only withhold permissions
		rule.Source.Mode &= replaced.Mode &^ replaced.GroupOnlyBits()
	}
	rule.Source.Mode |= ownerFileBits
	return rule, err
}

// dirModes identifies a call of followDirModes, which the next file of a group usually need not repeat.
type dirModes struct {
	dir   fs.FileInfo // groupDir.info, which is new each time the directory is opened
	owner string
	modes []disk.Access
	limit disk.Access // its result
}

func (m *dirModes) equals(other *dirModes) bool {
	return m.dir == other.dir && m.owner == other.owner && slices.Equal(m.modes, other.modes)
}

// commitModes sets the owner, group and mode of a file that is about to be renamed into dir, and those
// of its directories. old is the file that it replaces, or nil. The caller must hold names.
func (s *Store) commitModes(g *group, c *pendingCommit, dir *groupDir, old fs.FileInfo) error {
	if !disk.HasModes {
		return nil
	}
	name := c.entry.Path
	modes := disk.ParseModes(c.part.modes)
	var err error
	if len(modes) > 0 {
		next := dirModes{dir: dir.info, owner: disk.OwnerMode(c.ctx), modes: modes[1:]}
		if !next.equals(&g.lastModes) {
			g.lastModes = dirModes{}
			next.limit, err = s.followDirModes(c.ctx, dir.name, next.modes)
			if err != nil {
				return err
			}
			g.lastModes = next
		}
		modes[0] = modes[0].Behind(g.lastModes.limit)
	}
	if c.part.target != "" {
		return nil
	}
	if old != nil && !old.Mode().IsRegular() {
		old = nil // The mode of a link allows everything.
	}
	var rule disk.Copy
	if len(modes) > 0 && !s.preservesModes() {
		rule, err = s.limitedFileRule(disk.AccessOf(dir.info), old, modes[0])
	} else {
		rule, err = s.fileRule(disk.AccessOf(dir.info), old, modes)
	}
	if err != nil {
		return err
	}
	file, has, err := s.fileToRename(c, &rule)
	if err != nil {
		return err
	}
	has, err = rule.Apply(file, has)
	if len(modes) > 0 && (s.preservesModes() || !isPublic(modes[0])) {
		s.warnOfChmod(name, err)
	}
	hasUsualGroup := has.Group == rule.Dir.Group || rule.Replaced != nil && has.Group == rule.Replaced.Group
	if rule.Dir.IsSetgid() && !hasUsualGroup && c.copy == nil {
		return errNeedsCopy
	}
	return nil
}

// fileToRename returns the file of a commit with its present access. It needs no system call for a
// new file whose group does not matter. The caller must hold names.
func (s *Store) fileToRename(c *pendingCommit, rule *disk.Copy) (*os.File, disk.Access, error) {
	isOrdinary := rule.Replaced == nil && rule.Source.Group == disk.AnyGroup
	if isOrdinary && c.copy == nil && !c.part.exists {
		has, err := s.probeAccess()
		has.Mode &= ownerFileBits
		return c.part.file, has, err
	}
	file := cmp.Or(c.copy, c.part.file)
	info, err := file.Stat()
	if err != nil {
		return nil, disk.Access{}, err
	}
	return file, disk.AccessOf(info), nil
}

// warnOfChmod logs the first failure to change a mode. It does not fail the transfer, because some
// file systems, such as FAT, have no modes. The caller must hold names.
func (s *Store) warnOfChmod(name string, err error) {
	if err != nil && !s.hasWarnedOfChmod {
		s.hasWarnedOfChmod = true
		s.log.Warn("cannot set permissions, so other users may be able to read the copies", "file", name, "error", err)
	}
}

// change applies a rule to an existing file or directory. The caller must hold names.
func (s *Store) change(name string, info fs.FileInfo, rule disk.Copy) {
	has := disk.AccessOf(info)
	rule.Replaced = &has
	rule.Dir = has // a directory has inherited the setgid bit
	if !disk.HasModes || rule.IsSetIn(has) {
		return
	}
	if !info.IsDir() {
		dir, err := s.files.lstat(path.Dir(name))
		if err != nil {
			return // the file is gone too
		}
		rule.Dir = disk.AccessOf(dir)
	}
	_, err := rule.Apply(disk.Named{Root: s.files.root, Name: filepath.FromSlash(name)}, has)
	s.warnOfChmod(name, err)
}

// mustVerify reports whether a file must be read before it gets modes, because it has changed since its record. A new
// ctime usually comes from an earlier chmod, but may hide an edit, so it counts only if the file would gain permissions.
func mustVerify(info fs.FileInfo, recorded stamp, modes []disk.Access) bool {
	now := stampOf(info)
	isGain := len(modes) > 0 && modes[0].Mode&^info.Mode()&^0o700 != 0
	isReadable := info.Mode().IsRegular() && info.Mode()&0o400 != 0
	return !now.sameContent(recorded) || (isGain && isReadable && now != recorded)
}

// verifyTouched reads a file that has changed since its record, as it has after a restore from tar until the
// scanner reaches it. It returns the file's stamp if the content is still that of e, or else zero.
func (s *Store) verifyTouched(ctx context.Context, e *filemq.Entry, modes []disk.Access) stamp {
	r := s.index.get(e.Path)
	if r == nil || !r.entry.SameContent(e) {
		return stamp{}
	}
	info, err := s.files.lstat(e.Path)
	if err != nil || !info.Mode().IsRegular() || info.Size() != r.at.stamp.size || !mustVerify(info, r.at.stamp, modes) {
		return stamp{}
	}
	now := stampOf(info)
	read := &record{entry: filemq.Entry{Path: e.Path}, at: fileState{stamp: now}}
	file, _, err := s.open(e.Path, read.at)
	if err != nil {
		return stamp{}
	}
	defer file.Close() // opened read-only
	if s.digestOpen(ctx, file, read, nil) != nil || !read.entry.SameContent(e) {
		return stamp{}
	}
	return now
}

// setModes implements hooks.Store.SetModes.
func (s *Store) setModes(ctx context.Context, e filemq.Entry) error {
	modes := disk.ParseModes(e.Modes)
	if err := s.rules.check(e.Path); err != nil || s.ownedDirs == nil {
		return err
	}
	s.claimFile(e.Path)
	verified := s.verifyTouched(ctx, &e, modes)
	s.names.Lock()
	defer s.names.Unlock()
	if err := s.checkOpen(); err != nil {
		return err
	}
	if disk.AreDirModes(e.Modes) && len(modes) > 0 && s.preservesModes() {
		return wrap(e.Path, s.makeEmptyDir(ctx, e.Path, modes))
	}
	r := s.index.get(e.Path)
	info, err := s.files.lstat(e.Path)
	isSame := err == nil && r != nil && r.entry.SameContent(&e) &&
		(!mustVerify(info, r.at.stamp, modes) || stampOf(info) == verified)
	if !isSame || !s.files.isFile(info.Mode()) {
		return nil
	}
	if len(modes) > 0 && !s.preservesModes() {
		return wrap(e.Path, s.limitCopy(ctx, e.Path, info, modes))
	}
	defer s.followTime(r, stampOf(info), e.ModTime)
	if len(modes) == 0 {
		return nil
	}
	rule, err := s.copyOf(modes[0], ownerFileBits&info.Mode()) // a copy has them, but a file of the user may not
	if err == nil {
		err = s.setDirModes(ctx, path.Dir(e.Path), modes[1:])
	}
	if err == nil && info.Mode().IsRegular() {
		s.change(e.Path, info, rule)
	}
	return wrap(e.Path, err)
}
