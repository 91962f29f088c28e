package filestore

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"
	"syscall"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// maxGroupedSize is the size, in bytes, up to which a file is flushed by its group. A larger one is
// flushed before it joins, so that it cannot delay the other files.
const maxGroupedSize = 64 << 10

// commitFile gives a complete file its final name, and returns once it would survive a power cut. It
// sets entry.ModTime to the file's time. isStored means that the file has its name, even after an error.
func (s *Store) commitFile(ctx context.Context, p *partial, entry *filemq.Entry, terms *fileguard.Terms) (isStored bool, err error) {
	if t := entry.ModTime; !t.IsZero() {
		if err := s.setModTime(p, t); err != nil && isUsual(t) { // Otherwise, checkTime reports it.
			return false, err
		}
	}
	c := &pendingCommit{ctx: ctx, terms: *terms, part: p, entry: entry, isFlushed: entry.Size > maxGroupedSize}
	if !c.isFlushed {
		startWriteback(p.file) // the first flush of the group then covers most of the others' metadata
	} else if err := disk.Flush(p.file); err != nil {
		return false, err
	}
	c.wasSeen, err = s.askGuard(terms.Guard, entry.Path, entry.SHA256)
	if err != nil {
		return false, err
	}
	if s.isInPlace(c) {
		return true, s.keepInPlace(c)
	}
	s.commitInGroup(c)
	if c.needsCopy() {
		s.commitCopy(c)
	}
	return c.isStored, c.err
}

// renameFile gives a flushed file its name, and adds it to the index. The caller must hold names.
func (s *Store) renameFile(g *group, c *pendingCommit) error {
	p, name := c.part, c.entry.Path
	if err := c.terms.CheckPermission(); err != nil {
		return err
	}
	old, err := s.lookUp(name)
	if err != nil {
		return err
	}
	if old != nil && !c.wasSeen(stampOf(old)) { // The partial file must not get its owner and mode.
		return filemq.ErrChanged
	}
	dir, err := s.openDirOf(&c.terms, g, name, p.modes)
	for parent := path.Dir(name); err == nil && parent != "."; parent = path.Dir(parent) {
		s.caseExact[parent] = true
	}
	if err == nil {
		err = s.commitModes(g, c, dir, old)
	}
	isUnedited := c.watchForEdit()
	if err == nil && old != nil {
		err = s.recheck(name, c.wasSeen)
	}
	if err == nil && p.target != "" {
		err = s.placeLink(c, old != nil)
	} else if err == nil {
		err = s.moveInto(dir, c)
	}
	if err != nil {
		return nameRefused(name, err)
	}
	c.dir = dir
	if st, err := s.stampAfterRename(c); err == nil { // otherwise, the file was already removed
		s.checkTime(name, c.entry.ModTime, st)
		c.entry.ModTime = st.modTime()
		c.record = &record{entry: *c.entry, at: fileState{stamp: st}, exact: isUnedited(st), isClaimed: !fileguard.IsASCII(name)}
		c.record.tracking = s.trackingOf(c)
		s.index.put(c.record)
	}
	s.noteCommit(c)
	s.mu.Lock()
	delete(s.parts, name)
	s.mu.Unlock()
	err = p.file.Close()
	if p.exists {
		err = errors.Join(err, s.partDir.discard(p.name))
	}
	if err != nil {
		s.log.Warn("cannot remove partial file", "file", name, "error", err)
	}
	return nil
}

// watchForEdit returns a function that reports whether a stamp from after the rename still belongs to the verified
// content. Small files are spared the system call, because they are always read before they are replaced.
func (c *pendingCommit) watchForEdit() (isUnedited func(stamp) bool) {
	if c.entry.Size <= maxGroupedSize {
		return func(stamp) bool { return true }
	}
	before, err := c.part.file.Stat()
	return func(after stamp) bool {
		isComparable := c.copy == nil && after.hasChangeTime()
		return !isComparable || (err == nil && after.sameContent(stampOf(before)))
	}
}

// stampAfterRename returns the stamp of a file that has just been given its name.
func (s *Store) stampAfterRename(c *pendingCommit) (stamp, error) {
	isOtherFile := c.copy != nil || c.part.target != ""
	if c.dir.file == nil || isOtherFile { // on Windows, an open file may have other times than its name
		return s.files.stamp(c.entry.Path)
	}
	info, err := c.part.file.Stat()
	if err != nil {
		return stamp{}, err
	}
	return stampOf(info), nil
}

// nameRefused clarifies an error caused by a name that the file system does not support. For
// example, exFAT rejects x:y.txt on every operating system. FUSE drivers return ENOENT in that
// case.
func nameRefused(name string, err error) error {
	isRefusedByFUSE := errors.Is(err, fs.ErrNotExist) && strings.ContainsAny(path.Base(name), reserved)
	if errors.Is(err, syscall.EINVAL) || isRefusedByFUSE {
		return errtext.New("this file system does not accept the name", engine.ErrName, err)
	}
	return err
}

// Conflict checks whether a file can be created with this name. The error matches [engine.ErrName] if
// the system or the store rejects the name. It matches fs.ErrExist if the name is in use by a
// directory, or by a file with a different spelling that the file system treats as the same name.
func (s *Store) Conflict(name string) error {
	if err := s.rules.check(name); err != nil {
		return err
	}
	s.names.Lock()
	defer s.names.Unlock()
	_, err := s.lookUp(name)
	return wrap(name, err)
}

// lookUp calls directory.nameConflict with the names that the store knows. The caller must hold names.
func (s *Store) lookUp(name string) (old fs.FileInfo, conflict error) {
	if err := s.checkClaims(name); err != nil {
		return nil, err
	}
	return s.files.nameConflict(name, func(part string) bool { return s.caseExact[part] || s.index.has(part) })
}

// wrap adds the name of the file to err, and the matching error of package filemq.
func wrap(name string, err error) error {
	switch {
	case err == nil:
		return nil
	case disk.IsFull(err):
		return fmt.Errorf("dirstore: %q: %w: %w", name, filemq.ErrFull, err)
	}
	return fmt.Errorf("dirstore: %q: %w", name, err)
}
