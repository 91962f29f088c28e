package filestore

import (
	"errors"
	"io/fs"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// OpenParts returns the digests of the files that are being written, by name. A digest is zero
// if it is unknown.
func (s *Store) OpenParts() map[string]filemq.SHA256 {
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

// DropPart removes an incomplete file unless it is being written, and reports whether it did.
func (s *Store) DropPart(name string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p := s.parts[name]; p == nil || p.writer != nil || s.checkOpen() != nil {
		return false
	}
	s.dropOrWarn(name)
	return true
}

// MarkDeleted records the deletion of a name that the store has never contained. It does
// nothing for other names.
func (s *Store) MarkDeleted(name string, at time.Time) error {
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

// askGuard asks a guard, which may be nil, whether a file may be replaced or deleted. wasSeen reports
// whether a stamp is that of the file that the guard saw. Its caller must hold names.
func (s *Store) askGuard(guard fileguard.Guard, name string, next filemq.SHA256) (wasSeen func(stamp) bool, err error) {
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
		_ = s.AwaitFlushed(name)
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

// noteFirstDigest adds a record of the journal to Config.FirstDigests, which may be nil.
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
