package dirstore

import (
	"bufio"
	"context"
	"errors"
	"io/fs"
	"os"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/disk/fileguard"
)

func init() {
	fileguard.FirstDigests = firstDigests
	fileguard.FollowRename = func(store filemq.Store, want filemq.Entry, before func(fileguard.Rename) error) error {
		return store.(*Store).followRename(want, before)
	}
	fileguard.MarkDeleted = func(store filemq.Store, name string, at time.Time) error {
		return store.(*Store).markDeleted(name, at)
	}
	fileguard.OpenParts = func(store filemq.Store) map[string]filemq.SHA256 { return store.(*Store).openParts() }
	fileguard.DropPart = func(store filemq.Store, name string) bool { return store.(*Store).dropIdlePart(name) }
}

// openParts implements fileguard.OpenParts.
func (s *Store) openParts() map[string]filemq.SHA256 {
	s.mu.Lock()
	defer s.mu.Unlock()
	open := map[string]filemq.SHA256{}
	for name, p := range s.parts {
		if p.writer != nil {
			open[name] = p.want.SHA256
		}
	}
	return open
}

// dropIdlePart implements fileguard.DropPart.
func (s *Store) dropIdlePart(name string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p := s.parts[name]; p == nil || p.writer != nil || s.checkOpen() != nil {
		return false
	}
	s.dropOrWarn(name)
	return true
}

// markDeleted implements fileguard.MarkDeleted.
func (s *Store) markDeleted(name string, at time.Time) error {
	if err := s.rules.check(name); err != nil {
		return err
	}
	s.names.Lock()
	defer s.names.Unlock()
	if err := s.checkOpen(); err != nil {
		return err
	}
	if s.index.get(name) == nil {
		s.index.put(&record{entry: filemq.Entry{Path: name, Deleted: true, ModTime: at}})
	}
	return nil
}

// askGuard asks the guard of ctx, if there is one, whether a file may be replaced or deleted.
// Call recheck right before that step: it fails if a file is there that the guard has not seen.
func (s *Store) askGuard(ctx context.Context, name string, next filemq.SHA256) (recheck func() error, err error) {
	guard := fileguard.From(ctx)
	if guard == nil {
		return func() error { return nil }, nil
	}
	seen, _ := s.files.stamp(name) // zero without a file
	recheck = func() error {
		now, err := s.files.stamp(name)
		if now == seen || errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return filemq.ErrChanged
	}
	return recheck, guard(next)
}

// firstDigests implements fileguard.FirstDigests. Open reports a journal that can't be read.
func firstDigests(dir string) map[string]filemq.SHA256 {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil
	}
	defer root.Close() // it was only read
	file, _, err := folder{root}.open(journalName)
	if err != nil {
		return nil
	}
	defer file.Close() // it was only read
	first := map[string]filemq.SHA256{}
	new(journal).replay(bufio.NewReader(file), func(r *record) {
		_, known := first[r.entry.Path]
		switch {
		case known, r.entry.Deleted:
		case r.at.stamp.mtime == r.at.stamp.ctime: // a delivered file has the mtime of its sender
			first[r.entry.Path] = filemq.SHA256{}
		default:
			first[r.entry.Path] = r.entry.SHA256
		}
	})
	return first
}
