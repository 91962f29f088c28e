package filestore

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// The permission bits that the owner of a copy always has. A partial file has no others.
const (
	ownerFileBits fs.FileMode = 0o600
	ownerDirBits  fs.FileMode = 0o700
)

// announcedModes returns the modes of a published file, or "" if the store does not announce them.
func (s *Store) announcedModes(info fs.FileInfo) string {
	if !s.cfg.AnnouncesModes {
		return ""
	}
	return disk.FileModes(disk.AccessOf(info))
}

// loadModes adds the modes to the records of linked files from the journal, which does not store them.
func (s *Store) loadModes() {
	if !s.cfg.AnnouncesModes {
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
func (s *Store) preservesModes() bool { return s.cfg.Preserve != NoModes }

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

// limitOf returns the limit for the tree that contains a name. The caller must hold names.
func (s *Store) limitOf(name string) (disk.Limit, error) {
	allowed, err := s.probeAccess()
	top := s.recordOf(treeentry.TopOf(name))
	limit := disk.Limit{Allowed: allowed.Mode.Perm(), IsAdopted: top.IsAdopted}
	if top.IsGroupWritable {
		limit.Allowed |= groupBits
	}
	return limit, err
}

// copyOf returns the rule for a copy with the announced access, to which it adds ownerBits. has is zero for a new copy.
// The caller must hold names.
func (s *Store) copyOf(name string, announced, has disk.Access, ownerBits fs.FileMode) (rule disk.Copy, err error) {
	rule = disk.Copy{Source: announced, IsMirror: s.cfg.Preserve == ExactModes}
	if !rule.IsMirror {
		var limit disk.Limit
		limit, err = s.limitOf(name)
		rule.Source = limit.Of(announced, has)
	}
	rule.Source.Mode |= ownerBits
	return rule, err
}

// preservedFileRule returns the rule for a received file in dir that gets the mode of its source. old is the file that
// it replaces, or nil. The caller must hold names.
func (s *Store) preservedFileRule(name string, dir disk.Access, old fs.FileInfo, source disk.Access) (disk.Copy, error) {
	var has disk.Access
	var replaced *disk.Access
	if old != nil && !disk.AccessOf(old).IsPlantedIn(dir) {
		has = disk.AccessOf(old)
		replaced = &has
	}
	rule, err := s.copyOf(name, source, has, ownerFileBits)
	rule.Dir = dir
	rule.Replaced = replaced
	return rule, err
}

// fileRule is like preservedFileRule, but the mode is that of old, or that of any new file.
func (s *Store) fileRule(dir disk.Access, old fs.FileInfo) (disk.Copy, error) {
	allowed, err := s.probeAccess()
	rule := disk.Copy{Source: disk.Access{Mode: allowed.Mode & 0o666, Group: disk.AnyGroup}, Dir: dir}
	if old != nil {
		replaced := disk.AccessOf(old)
		if replaced.IsPlantedIn(dir) { // it can only withhold permissions
			rule.Source.Mode &= replaced.Mode &^ replaced.GroupOnlyBits()
		} else {
			rule.Source = replaced
			rule.Replaced = &replaced
		}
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
		next := dirModes{dir: dir.info, owner: c.terms.DirOwner(), modes: modes[1:]}
		if !next.equals(&g.lastModes) {
			g.lastModes = dirModes{}
			next.limit, err = s.followDirModes(&c.terms, dir.name, next.modes)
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
	switch in := disk.AccessOf(dir.info); {
	case len(modes) == 0:
		rule, err = s.fileRule(in, old)
	case s.preservesModes():
		rule, err = s.preservedFileRule(name, in, old, modes[0])
	default:
		rule, err = s.limitedFileRule(in, old, modes[0])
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

// forExisting completes a rule for an entry with the access has, and reports whether it would change that.
func forExisting(rule *disk.Copy, has disk.Access) (isChange bool) {
	rule.Replaced = &has
	rule.Dir = has // a directory has inherited the setgid bit
	return disk.HasModes && !rule.IsSetIn(has)
}

// changeFile is like change, but returns errHasHardLinks if other names would change too. It also saves the scanner
// from reading the file again.
func (s *Store) changeFile(name string, info fs.FileInfo, rule disk.Copy) error {
	if !info.Mode().IsRegular() || !forExisting(&rule, disk.AccessOf(info)) {
		return nil
	}
	if disk.HasHardLinks(info) {
		return errHasHardLinks
	}
	s.change(name, info, rule)
	r, had := s.index.get(name), stampOf(info)
	if now, err := s.files.stamp(name); err == nil && r != nil && r.at.stamp == had && now.sameContent(had) && now.inode == had.inode {
		s.index.put(&record{entry: r.entry, at: fileState{stamp: now}, exact: r.exact, tracking: r.tracking})
	}
	return nil
}

// change applies a rule to an existing file or directory. The caller must hold names.
func (s *Store) change(name string, info fs.FileInfo, rule disk.Copy) {
	has := disk.AccessOf(info)
	if !forExisting(&rule, has) {
		return
	}
	if !info.IsDir() {
		dir, err := s.files.lstat(path.Dir(name))
		if err != nil {
			return // the file is gone too
		}
		rule.Dir = disk.AccessOf(dir)
	}
	s.warnOfChmod(name, s.applyTo(name, info, &rule))
}

// applyTo applies a rule to the entry that info describes, unless that has been replaced. Whoever can write to its
// directory could otherwise put a link there, and redirect the change.
func (s *Store) applyTo(name string, info fs.FileInfo, rule *disk.Copy) error {
	file, err := s.files.finder.OpenFile(name, os.O_RDONLY|nonblock, 0)
	switch {
	case errors.Is(err, fs.ErrPermission): // It may be write-only.
		_, err = rule.Apply(disk.Named{Root: s.files.root, Name: filepath.FromSlash(name)}, disk.AccessOf(info))
		return err
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, fileguard.ErrLink):
		return nil
	case err != nil:
		return err
	}
	defer file.Close() // opened read-only
	opened, err := file.Stat()
	if err == nil && os.SameFile(info, opened) {
		_, err = rule.Apply(file, disk.AccessOf(opened))
	}
	return err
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

// SetModes applies the modes of an entry to the file, if it has that content, and to its
// directories. If the entry is an empty directory, SetModes creates it, but does not flush it. A file
// with hard links is replaced with a copy first.
func (s *Store) SetModes(ctx context.Context, e filemq.Entry, terms fileguard.Terms) error {
	unlock, err := s.chmods.Lock(ctx, e.Path)
	if err != nil {
		return err
	}
	defer unlock()
	// An adopted file keeps its time for as long as it has other names, which may be the user's. A new mode separates it.
	if r := terms.Receipts; r != nil && r.Get(e.Path).WasLinked && r.HasHardLinks(e.Path) {
		modes := e
		modes.ModTime = time.Time{}
		if err := s.setModes(ctx, modes, &terms); err != nil || r.HasHardLinks(e.Path) {
			return err
		}
	}
	return s.setModes(ctx, e, &terms)
}

func (s *Store) setModes(ctx context.Context, e filemq.Entry, terms *fileguard.Terms) error {
	if err := s.rules.check(e.Path); err != nil || s.ownedDirs == nil {
		return err
	}
	s.claimFile(e.Path)
	info, err := s.setModesInPlace(ctx, e, terms)
	if errors.Is(err, errHasHardLinks) {
		return s.separate(ctx, e, info, *terms)
	}
	return wrap(e.Path, err)
}

// setModesInPlace is setModes, except for a file that has to be separated from its hard links, which it describes.
func (s *Store) setModesInPlace(ctx context.Context, e filemq.Entry, terms *fileguard.Terms) (fs.FileInfo, error) {
	modes := disk.ParseModes(e.Modes)
	verified := s.verifyTouched(ctx, &e, modes)
	s.names.Lock()
	defer s.names.Unlock()
	if err := s.checkOpen(); err != nil {
		return nil, err
	}
	if disk.AreDirModes(e.Modes) && len(modes) > 0 && s.preservesModes() {
		return nil, s.makeEmptyDir(terms, e.Path, modes)
	}
	r := s.index.get(e.Path)
	info, err := s.files.lstat(e.Path)
	last, isAnnounced := s.openings.announced[e.Path]
	isOvertaken := terms.MayBeOutdated && isAnnounced && last.Value().run == terms.Run
	if err != nil || !s.files.isFile(info.Mode()) || isOvertaken {
		return nil, nil
	}
	withheld := s.noteModes(e.Path, e.Modes, terms.Run)
	isSame := r != nil && r.entry.SameContent(&e) && (!mustVerify(info, r.at.stamp, modes) || stampOf(info) == verified)
	switch {
	case !isSame:
		return nil, s.reopenEdited(terms, e.Path, modes, withheld)
	case len(modes) == 0:
	case !s.preservesModes():
		return info, s.limitCopy(terms, e.Path, info, modes)
	default:
		// A copy has the owner's bits, but a file of the user may not.
		rule, err := s.copyOf(e.Path, modes[0], disk.AccessOf(info), ownerFileBits&info.Mode())
		if err == nil {
			err = s.setDirModes(terms, path.Dir(e.Path), modes[1:])
		}
		if err == nil {
			err = s.changeFile(e.Path, info, rule)
		}
		if err != nil {
			s.noteModes(e.Path, e.Modes, "") // No run has applied them, so a query must try again.
			return info, err
		}
	}
	s.followTime(r, stampOf(info), e.ModTime)
	return info, nil
}

// Limit returns the limit for the modes in the tree that contains a name.
func (s *Store) Limit(name string) disk.Limit {
	s.names.Lock()
	defer s.names.Unlock()
	limit, _ := s.limitOf(name) // After an error, no mode seems right, so they are all set again.
	return limit
}
