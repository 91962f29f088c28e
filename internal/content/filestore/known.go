package filestore

import (
	"io/fs"
	"os"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// This file answers questions about files from their records, without reading them.

// Indexed returns what the store has published under a name. It makes no system call.
func (s *Store) Indexed(name string) (f Indexed, ok bool) {
	s.index.mu.Lock()
	defer s.index.mu.Unlock()
	r := s.index.records[name]
	if r == nil || r.entry.Deleted {
		return Indexed{IsDeleted: r != nil}, false
	}
	return Indexed{Entry: r.entry, IsUntouched: r.isUntouched, Mode: r.mode, Group: int(r.group)}, true
}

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
	if cache := s.cfg.Digests; cache != nil {
		cache.Forget(r.at.link)
	}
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
		// The entry of a record is read without the lock, but a store with JournalIn is not used before this scan ends.
		if s.cfg.JournalIn == nil {
			r = new(*r)
			s.index.records[r.entry.Path] = r
		}
		r.entry.Modes = modes
	}
	r.isUntouched = r.exact && !r.isUnflushed && r.at.stamp == stampOf(info)
	r.mode = info.Mode()
	r.group = uint32(disk.AccessOf(info).Group)
}

// dropUnconfirmed forgets the records that the first scan has not confirmed. A journal that is kept elsewhere may
// describe another directory, so it only saves reading files.
func (s *Store) dropUnconfirmed() {
	for _, e := range s.index.snapshot(func(_ string, isUntouched bool) bool { return !isUntouched }).Entries {
		s.index.drop(e.Path)
	}
}

// recall completes the record of a linked file from Config.Digests, and reports whether it could.
func (s *Store) recall(r *record) bool {
	cache := s.cfg.Digests
	if cache == nil {
		return false
	}
	info, err := os.Stat(r.at.link)
	if err != nil || stampOf(info) != r.at.stamp {
		return false
	}
	digests, isKnown := cache.Recall(r.at.link, info)
	if isKnown {
		r.entry.Size = info.Size()
		r.entry.SHA1 = digests.SHA1
		r.entry.SHA256 = digests.SHA256
		r.entry.Modes = s.announcedModes(info)
	}
	return isKnown
}

// remember adds a file that has just been read to Config.Digests.
func (s *Store) remember(r *record, info fs.FileInfo) {
	isLasting := r.exact && r.tracking == disk.Tracked && r.at.stamp.hasChangeTime() && framing.HoldsFileTime(info.ModTime())
	if cache := s.cfg.Digests; cache != nil && isLasting {
		cache.Remember(r.at.link, info, hooks.Digests{SHA1: r.entry.SHA1, SHA256: r.entry.SHA256})
	}
}

// Indexed is the result of Store.Indexed.
type Indexed struct {
	Entry filemq.Entry
	// IsDeleted means that the store has published a deletion. The other fields are then zero.
	IsDeleted bool
	// IsUntouched means that the first scan found the file as the journal describes it, with this mode and group.
	IsUntouched bool
	Mode        fs.FileMode
	Group       int
}
