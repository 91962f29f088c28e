package dirstore

import (
	"context"
	"errors"
	"io/fs"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

type (
	storeHooks  = hooks.Slot[hooks.Store[filemq.Entry, filemq.SHA256]]
	configHooks = hooks.Slot[hooks.StoreConfig[filemq.SHA256]]
)

// setHooks fills the hooks of a new store.
func (s *Store) setHooks() {
	h := hooks.Of(s)
	h.FollowRename = s.followRename
	h.AwaitFlushed = s.awaitFlushed
	h.MarkDeleted = s.markDeleted
	h.Forget = s.forgetLink
	h.OpenParts = s.openParts
	h.DropPart = s.dropIdlePart
	h.Rescan = s.rescan
	h.Survey = s.survey
	h.Status = s.status
	h.SetModes = s.setModes
	h.Indexed = s.indexed
	h.SnapshotOf = s.snapshotOf
	h.Unchanged = s.unchanged
	h.Reread = s.reread
	h.IsMisspelled = s.isMisspelled
	h.IsFlushed = s.isFlushed
	h.ReleaseDir = func(ctx context.Context, dir string) { _ = s.releaseDir(ctx, dir) } // The caller sees whether it is gone.
	h.RemoveDirs = s.removeDirs
	h.OwnedDirs = s.ownedDirsBelow
	h.MarkDir = s.markDir
	h.Limit = s.treeLimit
	h.TreeOwner = s.treeOwner
	h.ClaimTree = s.claimTree
	h.AdoptDir = s.adoptDir
	h.HandOverDir = s.handOverDir
	h.HandOverTree = s.handOverTree
	h.OwnsDir = s.ownsDir
	h.FlushOwners = func() error { return s.ownedDirs.Sync() }
	h.PruneDirs = s.pruneDirs
}

// openParts implements hooks.Store.OpenParts.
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

// dropIdlePart implements hooks.Store.DropPart.
func (s *Store) dropIdlePart(name string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p := s.parts[name]; p == nil || p.writer != nil || s.checkOpen() != nil {
		return false
	}
	s.dropOrWarn(name)
	return true
}

// markDeleted implements hooks.Store.MarkDeleted.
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

// askGuard asks the guard in ctx, if any, whether a file may be replaced or deleted. wasSeen reports
// whether a stamp is that of the file that the guard saw. Its caller must hold names.
func (s *Store) askGuard(ctx context.Context, name string, next filemq.SHA256) (wasSeen func(stamp) bool, err error) {
	guard := fileguard.From(ctx)
	if guard == nil {
		return func(stamp) bool { return true }, nil
	}
	seen, err := s.files.stamp(name) // zero without a file
	if err == nil && !next.IsZero() {
		if !s.index.has(name) { // Another spelling may have arrived meanwhile, which the guard would take for the user's file.
			if err := s.Conflict(name); errors.Is(err, errSpelling) {
				return nil, errors.Unwrap(err)
			}
		}
		// The new receipt covers only this version and the next, so a power cut must not bring back an
		// older one. After an error, replacing the file is the best remedy.
		_ = s.awaitFlushed(name)
	}
	return func(now stamp) bool { return now == seen || s.openings.isOnlyClosed(name, seen, now) }, guard(next, errors.Is(err, fs.ErrNotExist))
}

// recheck fails if a file is not the one that askGuard saw. Call it immediately before changing the file.
func (s *Store) recheck(name string, wasSeen func(stamp) bool) error {
	now, err := s.files.stamp(name)
	if wasSeen(now) || errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return filemq.ErrChanged
}

// noteFirstDigest adds a record of the journal to hooks.StoreConfig.FirstDigests, which may be nil.
func noteFirstDigest(first map[string]filemq.SHA256, r *record) {
	_, known := first[r.entry.Path]
	switch {
	case first == nil, known, r.entry.Deleted:
	case r.at.stamp.mtime == r.at.stamp.ctime: // a delivered file has the mtime of its sender
		first[r.entry.Path] = filemq.SHA256{}
	default:
		first[r.entry.Path] = r.entry.SHA256
	}
}
