package filestore

import (
	"io/fs"
	"os"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// This file answers questions about files from their records, without reading them.

// Unchanged returns the digest of a file if its size, inode and both times are as they were when it was
// hashed. Otherwise, and if it has no change time, the FileInfo is nil. On tmpfs, it can miss a write through
// a memory mapping until the store reads the file again.
// The lookup need not be confined: see hasStamp.
func (s *Store) Unchanged(name string) (filemq.SHA256, fs.FileInfo) {
	r := s.index.get(name)
	if r == nil || !r.exact || s.index.trackingOf(r) == disk.Postponed || !r.at.stamp.hasChangeTime() {
		return filemq.SHA256{}, nil
	}
	info, err := os.Lstat(s.pathOf(name))
	if err != nil || stampOf(info) != r.at.stamp {
		return filemq.SHA256{}, nil
	}
	return r.entry.SHA256, info
}

// rereadInterval limits how often reread doubts the same digest.
const rereadInterval = time.Minute

// A reading is a digest that reread has doubted.
type reading struct {
	digest filemq.SHA256
	at     time.Time
}

// Reread makes the store forget the digest of a file, and read it again, because it has changed without
// getting other times. It does so at most once a minute for each digest, since a peer can ask for it.
func (s *Store) Reread(name string) {
	s.names.Lock()
	defer s.names.Unlock()
	r := s.index.get(name)
	if r == nil || !r.exact || r.at == inMemory || s.checkOpen() != nil {
		return
	}
	if last := s.rereads[name]; last.digest == r.entry.SHA256 && time.Since(last.at) < rereadInterval {
		return
	}
	s.rereads[name] = reading{r.entry.SHA256, time.Now()}
	s.index.put(&record{entry: r.entry, at: r.at})
	s.checkSoon(name)
}

// noteFirstSight completes a record from the journal with what the first scan has found.
func (s *Store) noteFirstSight(name string, info fs.FileInfo) {
	s.index.mu.Lock()
	defer s.index.mu.Unlock()
	r := s.index.records[name]
	if r == nil || r.entry.Deleted || r.at.link != "" {
		return
	}
	if modes := s.announcedModes(info); modes != "" {
		r = new(*r) // The entry of a record is read without the lock.
		r.entry.Modes = modes
		s.index.records[name] = r
	}
}
