package filestore

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// A file that has the right content is not replaced, because a program may have it open. The exception is a file with
// hard links that needs another mode, which its other names must not get.

var errHasHardLinks = errors.New("the file has hard links")

// isInPlace reports whether the guard of a commit has found the new content under its name. It then records that file.
func (s *Store) isInPlace(c *pendingCommit) bool {
	name, receipts := c.entry.Path, c.terms.Receipts
	if c.part.separates || c.part.target != "" || receipts == nil || !receipts.IsReplacing(name, c.entry.SHA256) {
		return false
	}
	s.names.Lock()
	defer s.names.Unlock()
	info, err := s.lookUp(name)
	if cmp.Or(err, s.checkOpen(), s.Moved(), c.terms.CheckPermission()) != nil { // The rename reports it.
		return false
	}
	if info == nil || !c.wasSeen(stampOf(info)) || disk.IsPlanted(s.files.root, name) {
		return false
	}
	if disk.HasHardLinks(info) {
		c.entry.ModTime = info.ModTime()
	}
	r := &record{entry: *c.entry, at: fileState{stamp: stampOf(info)}}
	r.entry.ModTime = info.ModTime()
	s.index.put(r)
	s.checkSoon(name) // The record is not exact.
	return true
}

// keepInPlace ends a commit for which isInPlace is true.
func (s *Store) keepInPlace(c *pendingCommit) error {
	e := *c.entry
	e.Modes = c.part.modes
	return errors.Join(c.part.discard(), s.setModes(c.ctx, e, &c.terms), s.AwaitFlushed(e.Path), c.terms.Receipts.Flush())
}

// separate replaces a file that has hard links with a copy that has the modes of e, unless it is no longer as seen.
func (s *Store) separate(ctx context.Context, e filemq.Entry, seen fs.FileInfo, terms fileguard.Terms) error {
	file, err := s.files.finder.OpenFile(e.Path, nonblock, 0)
	if err != nil {
		return err
	}
	defer file.Close() // opened read-only
	e.Size = seen.Size()
	if !s.cfg.Archive || e.ModTime.IsZero() {
		e.ModTime = seen.ModTime()
	}
	p, err := s.CreateWith(e, terms)
	if err != nil {
		return err
	}
	p.(*partial).separates = true
	if _, err := io.Copy(io.NewOffsetWriter(p, 0), disk.Cancelable(ctx, io.LimitReader(file, e.Size))); err != nil {
		return errors.Join(err, p.Discard())
	}
	terms.Guard = func(filemq.SHA256, bool) error {
		if now, err := s.files.stamp(e.Path); err != nil || now != stampOf(seen) {
			return filemq.ErrChanged
		}
		return nil
	}
	_, err = p.CommitWith(ctx, e, terms)
	return err
}
