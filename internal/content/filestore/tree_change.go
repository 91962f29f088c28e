package filestore

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// asideDir contains what was moved out of the way of a mirror, in a subdirectory for each second.
const asideDir = ownDir + "/aside"

// flushedName is the file with the Tree.dirsState in which the directories of a whole store were last flushed.
const flushedName = ownDir + "/flushed"

// HandOver records the result of tree.HandOver, and returns once that would survive a power cut. local is the whole copy.
func (t *Tree) HandOver(taken []*tree.Local, local []tree.Local, adopts bool) error {
	s := t.Store
	var receipts []fileguard.Receipt
	var names []string
	for _, l := range taken {
		name := t.Name(l.Name)
		if l.Kind == tree.Dir && name != "." {
			if err := t.handOverDir(l); err != nil {
				return err
			}
		} else if l.Kind == tree.File {
			r := t.Keeper.Receipt(name)
			r.SHA256 = filemq.SHA256(l.Digest).String()
			r.WasLinked = t.Receipts.HasHardLinks(name)
			r.IsInherited = l.IsInherited
			receipts = append(receipts, r)
			names = append(names, name)
		}
	}
	if top := treeentry.TopOf(t.Top); t.Top == top && top != "" && adopts {
		isShared := func(l tree.Local) bool {
			return l.Kind == tree.Dir && accessOf(&l.Entry).GroupOnlyBits()&disk.GroupWrite != 0
		}
		if err := s.HandOverTree(top, t.DirOwner, slices.ContainsFunc(local, isShared)); err != nil {
			return err
		}
		t.limit = s.Limit(top)
	}
	if err := cmp.Or(s.AwaitFlushed(names...), s.ownedDirs.Sync()); err != nil {
		return err
	}
	return t.Receipts.Put(receipts...)
}

// handOverDir makes a directory part of the sender's copy.
func (t *Tree) handOverDir(l *tree.Local) error {
	if err := t.Store.HandOverDir(t.Name(l.Name), t.DirOwner, true); err != nil {
		return err
	}
	if err := t.MarkDir(l.Name); err != nil {
		return err
	}
	return t.makeWritable(l)
}

// makeWritable gives the owner all permissions for a directory, as in any copy.
func (t *Tree) makeWritable(l *tree.Local) error {
	name := t.Name(l.Name)
	info, err := t.Store.files.lstat(name)
	if err == nil && info.IsDir() && l.Mode&ownerDirBits != ownerDirBits {
		t.Store.warnOfChmod(name, disk.ChmodIn(t.Store.files.root, name, info.Mode()|ownerDirBits))
		l.Mode |= ownerDirBits
	}
	return err
}

// Touch gives a file that has the right content its modes, its time and, if it is or becomes the sender's, its receipt.
// e is its Entry.
func (t *Tree) Touch(ctx context.Context, e filemq.Entry, pair tree.Pair) error {
	old := t.Receipts.Get(e.Path)
	if owner := t.Keeper.Owner(e.Path); owner == tree.User || owner == tree.Other {
		e.ModTime = time.Time{}
		e.Modes = disk.FileModes(disk.Access{Mode: t.ModeOf(pair.Entry, pair.Old), Group: pair.Old.Group})
		return t.Keeper.SetModes(ctx, e)
	}
	next := t.Keeper.Receipt(e.Path)
	next.SHA256 = e.SHA256.String()
	next.Mirror = t.Mark(e.Path)
	next.WasLinked = old.WasLinked
	if !old.Covers(e.SHA256) {
		if err := t.Store.AwaitFlushed(e.Path); err != nil {
			return err
		}
	}
	if err := t.Receipts.Swap(old, next); err != nil {
		return err
	}
	return t.Keeper.SetModes(ctx, e)
}

// MarkDir records that the source has one of the sender's directories, and on which disk. Flush makes that durable.
func (t *Tree) MarkDir(name string) error {
	s, name := t.Store, t.Name(name)
	s.names.Lock()
	defer s.names.Unlock()
	r := s.recordOf(name)
	r.Mirror = t.Mark(name)
	return wrap(name, s.ownedDirs.Queue(r))
}

// SetDir applies the permissions of e to an existing directory. Unless it opens, that can only take some away.
func (t *Tree) SetDir(e *tree.Entry, opens bool) error {
	s, name := t.Store, t.Name(e.Name)
	if err := t.Keeper.Refusal(name, true); err != nil {
		return err
	}
	if isOwn, isExclusive := s.OwnsDir(name, t.DirOwner); opens && isOwn && !isExclusive {
		if err := s.HandOverDir(name, t.DirOwner, false); err != nil {
			return err
		}
	}
	s.names.Lock()
	defer s.names.Unlock()
	s.flushed.forget(name, 1)
	t.dirsState = nil
	if name != "." {
		return wrap(name, s.setDirModes(&fileguard.Terms{Owner: t.DirOwner}, name, []disk.Access{accessOf(e)}))
	}
	info, err := s.files.root.Stat(name)
	if err == nil {
		extra := info.Mode().Perm() &^ (accessOf(e).ModeFor(disk.AccessOf(info).Group) | ownerDirBits)
		s.warnOfChmod(s.cfg.Dir, disk.ChmodIn(s.files.root, name, info.Mode()&^extra))
	}
	return err
}

// Remove performs a removal. The error matches fileguard.ErrChanged if the file turns out to be modified.
func (t *Tree) Remove(ctx context.Context, r tree.Removal) error {
	name := t.Name(r.Name)
	return t.Keeper.Change(ctx, name, func() error {
		switch {
		case r.Action != tree.Delete:
			return t.move(name, r.Action)
		case r.Kind == tree.Dir:
			return t.removeDir(name)
		case r.Kind == tree.Gone && t.Receipts.Get(name).IsTombstone(): // Its directory has been moved out of the way.
			return nil
		}
		return t.removeFile(ctx, name)
	})
}

// removeDir removes a directory unless it has entries. Flush makes that durable.
func (t *Tree) removeDir(name string) error {
	s := t.Store
	if s.IsMisspelled(name) { // The source has changed the case of its name.
		return nil
	}
	s.names.Lock()
	defer s.names.Unlock()
	s.flushed.forget(path.Dir(name), 1)
	t.dirsState = nil
	err := s.removeDir(name)
	if err == nil && path.Dir(name) == "." {
		err = s.files.sync(".")
	}
	return wrap(name, err)
}

// removeFile deletes an unmodified copy and its receipt, and leaves its directory alone.
func (t *Tree) removeFile(ctx context.Context, name string) error {
	s, receipt := t.Store, t.Receipts.Get(name)
	if !tree.MayReplace(t.Keeper.Owner(name), false, false) {
		return fileguard.ErrForeign
	}
	// On a file system that ignores case, the name may lead to the file that has replaced it.
	if info, err := s.files.lstat(name); err == nil && !info.IsDir() && !s.IsMisspelled(name) {
		digest, err := t.Receipts.ReadDigest(ctx, name)
		if err != nil || !receipt.Covers(digest) {
			return cmp.Or(err, fileguard.ErrChanged)
		}
		if err := t.Keeper.Refusal(name, false); err != nil {
			return err
		}
		if err := t.unlink(name, stampOf(info)); err != nil {
			return err
		}
	}
	s.DropPart(name)
	if err := t.Receipts.Swap(receipt, fileguard.Receipt{Name: name}); err != nil {
		return err
	}
	return t.Receipts.Flush()
}

func (t *Tree) unlink(name string, seen stamp) error {
	s := t.Store
	s.names.Lock()
	info, err := s.files.lstat(name)
	if err == nil && stampOf(info) != seen {
		err = filemq.ErrChanged
	}
	if err = cmp.Or(err, s.checkOpen()); err == nil {
		err = s.files.discard(name)
	}
	tombstone := &record{entry: filemq.Entry{Path: name, Deleted: true, ModTime: time.Now()}}
	if err == nil {
		s.index.put(tombstone)
	}
	s.names.Unlock()
	if err == nil {
		err = s.flushName(name, tombstone)
	}
	return wrap(name, err)
}

// move takes an entry out of the way with one rename, and forgets the receipts at and below its name.
func (t *Tree) move(name string, how tree.Action) error {
	s := t.Store
	names := []string{name}
	if s.files.isDirectory(name) {
		names = append(names, t.Receipts.Names(name+"/")...)
	}
	to, err := t.rename(name, how)
	if err != nil {
		return fmt.Errorf("cannot move it out of the way, so move it yourself: %w", err)
	}
	if how == tree.Rename {
		s.log.Warn(fileguard.Renamed, "file", name, "to", to)
	} else {
		s.log.Warn("moved a file aside, because the mirror's source lacks it or needs its name", "file", name, "to", s.pathOf(to))
	}
	var freed []fileguard.Receipt
	for _, name := range names {
		freed = append(freed, fileguard.Receipt{Name: name})
	}
	if err := cmp.Or(s.flushName(to, nil), s.flushName(name, nil)); err != nil {
		return err // A power cut could bring the files back, so they keep their receipts.
	}
	return t.Receipts.Put(freed...)
}

func (t *Tree) rename(name string, how tree.Action) (to string, err error) {
	s := t.Store
	s.names.Lock()
	defer s.names.Unlock()
	if s.files.pathBlocked(name) { // A link has replaced one of its directories.
		return "", filemq.ErrChanged
	}
	if how == tree.Rename {
		to, err = t.Receipts.RenameChanged(name)
	} else {
		dir := path.Join(asideDir, time.Now().UTC().Format("20060102-150405"))
		to = path.Join(dir, name)
		for n := 2; s.files.isDirectory(asideDir) && (s.files.pathBlocked(to) || !t.Receipts.Missing(to)); n++ {
			to = path.Join(fmt.Sprint(dir, "-", n), name)
		}
		if err = s.files.root.MkdirAll(filepath.FromSlash(path.Dir(to)), ownerDirBits); err == nil {
			err = s.files.root.Rename(filepath.FromSlash(name), filepath.FromSlash(to))
		}
	}
	if err == nil {
		s.forgetDir(name)
		clear(s.caseExact)
		s.checkSoon(name)
	}
	return to, err
}

// Flush returns once the entries that Examine has found, and all changes since, would survive a power cut. created
// lists the empty directories that have been created.
func (t *Tree) Flush(created []string) error {
	root, names := t.Store.files.root, t.unflushed
	for _, dir := range created {
		names = append(names, t.Name(dir)+"/")
	}
	// A short run would spend most of its time on flushing directories that an earlier one has flushed.
	isWhole := t.Top == "" && t.dirsState != nil
	last, _ := root.ReadFile(flushedName)
	isNew := !isWhole || !bytes.Equal(last, t.dirsState)
	if isNew {
		names = append(names, slices.DeleteFunc(t.dirs, func(dir string) bool { return t.Store.flushed.has(path.Dir(dir)) })...)
	}
	names = slices.DeleteFunc(names, func(name string) bool { return !t.Store.files.isDirectory(path.Dir(name)) }) // The round has removed it.
	err := cmp.Or(t.Store.AwaitFlushed(names...), t.Receipts.Flush(), t.Store.ownedDirs.Sync(), t.Store.Moved())
	if err == nil && isWhole && isNew {
		_ = root.WriteFile(flushedName, t.dirsState, ownerFileBits) // Without it, the next run flushes them again.
	}
	return err
}
