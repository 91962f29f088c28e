package talk

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/order"
	"github.com/zyremesh/go-zyre/internal/text/usertext"
)

const (
	// minStoreQuota is the size to which the store is pruned, unless Limits.Upload requires more.
	minStoreQuota = 8 << 30
	// minGuestQuota is how many bytes one guest may have staged, unless Limits.Upload requires more.
	minGuestQuota = 1 << 30
	// orphanGrace is how long a file is kept if no message refers to it. An attachment is stored before its
	// message is created.
	orphanGrace = time.Hour
)

// Errors of the limits on files. Their texts contain no paths, so guests may see them.
var (
	ErrTooLarge = errors.New("the file is too large")
	ErrNoSpace  = errors.New("not enough space")
)

// Limits restrict the disk space that files may use, in bytes. A zero field sets no limit.
type Limits struct {
	Reserve int64 // free space that must remain on the disk; if negative, a default for its size
	File    int64 // size of one uploaded or downloaded file
	Inbox   int64 // total size of the stored files, not counting those that the host has sent
	Upload  int64 // size of one file from a guest; if zero, MaxFile
}

func (l Limits) withDefaults() Limits {
	const largest = 1 << 50 // keeps the quotas from overflowing
	l.Upload = min(cmp.Or(l.Upload, MaxFile), largest)
	return l
}

func (l Limits) storeQuota() int64 { return max(minStoreQuota, 4*l.Upload) }
func (l Limits) guestQuota() int64 { return max(minGuestQuota, 2*l.Upload) }

// checkFile returns an error if a file exceeds Limits.File.
func (l Limits) checkFile(size int64) error {
	if l.File > 0 && size > l.File {
		return fmt.Errorf("%w: this chat accepts up to %s (--max-file)", ErrTooLarge, usertext.PreciseSize(l.File))
	}
	return nil
}

// An owner identifies who sent a stored file. Files are evicted in this order.
type owner int

const (
	ownedByPeer  owner = iota // a cached copy, which can be downloaded again
	keptDownload              // the user keeps its message longer than its sender may; only the quota evicts it
	ownedByGuest              // or whispered and not opened yet: possibly the only copy
	ownedByHost
)

// A storedFile is a file in the store that may be deleted.
type storedFile struct {
	fs.FileInfo
	owner    owner
	isOrphan bool // no message refers to it, and none will
}

func totalSize(files []storedFile) (total int64) {
	for _, f := range files {
		total += f.Size()
	}
	return total
}

// list returns the files that are neither being written nor pinned, in the order of eviction.
func (s *fileStore) list() (files []storedFile) {
	entries, _ := os.ReadDir(s.path("")) // the directory may not exist yet
	owners := s.owners()
	inUse := map[string]bool{}
	s.mu.Lock()
	for r := range s.reserved {
		inUse[filepath.Base(r.path)] = true
	}
	for sum := range s.pinned {
		inUse[sum] = true
	}
	s.mu.Unlock()
	for _, entry := range entries {
		info, err := entry.Info()
		if err != nil || inUse[entry.Name()] {
			continue
		}
		sum, _, hasSuffix := strings.Cut(entry.Name(), ".")
		who, isReferenced := owners[sum]
		f := storedFile{FileInfo: info, owner: who}
		switch {
		case strings.HasSuffix(entry.Name(), uploadSuffix):
			f.isOrphan = true // left over from an earlier run
		case !isReferenced && time.Since(info.ModTime()) > orphanGrace:
			f.isOrphan = true
		case !isReferenced:
			f.owner = ownedByGuest // its message may be about to be sent
		case hasSuffix:
			f.owner = ownedByPeer
		}
		files = append(files, f)
	}
	slices.SortFunc(files, func(a, b storedFile) int {
		return cmp.Or(order.FalseFirst(b.isOrphan, a.isOrphan), cmp.Compare(a.owner, b.owner), a.ModTime().Compare(b.ModTime()))
	})
	return files
}

// evict deletes orphans, and then further files until it has freed enough bytes. It returns the bytes freed.
func (s *fileStore) evict(files []storedFile, enough int64) (freed int64) {
	for _, f := range files {
		if freed >= enough && !f.isOrphan {
			break
		}
		// Windows cannot delete an open file. The next one is deleted instead.
		if s.remove(f.Name()) {
			freed += f.Size()
		}
	}
	return freed
}

// prune deletes unreferenced files, and then the oldest files until the rest fit in the quota. It spares the
// files that have just been added, which might otherwise be the first to go.
func (s *fileStore) prune(added ...File) {
	s.accounting.Lock()
	defer s.accounting.Unlock()
	files := s.list()
	total := totalSize(files)
	isAdded := map[string]bool{}
	for _, f := range added {
		isAdded[f.SHA256] = true
	}
	files = slices.DeleteFunc(files, func(f storedFile) bool { return isAdded[f.Name()] })
	total -= s.evict(files, total-s.quota)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.used = total
}

// pruneIfFull is like prune, but does not read the directory unless the quota may be exceeded.
func (s *fileStore) pruneIfFull(added ...File) {
	s.mu.Lock()
	isFull := s.used > s.quota
	s.mu.Unlock()
	if isFull {
		s.prune(added...)
	}
}

// fileOwners returns the owner of every file that a message refers to, by digest.
func (c *Chat) fileOwners() map[string]owner {
	owners := map[string]owner{}
	c.mu.Lock()
	defer c.mu.Unlock()
	add := func(e *entry) {
		sum := e.File.SHA256
		switch {
		case sum == "":
		case c.host.wrote(e):
			owners[sum] = ownedByHost
		case e.Outgoing, e.PrefetchedFor != "":
			owners[sum] = max(owners[sum], ownedByGuest)
		case c.keep.Keep > retention && e.isShared():
			owners[sum] = max(owners[sum], keptDownload)
		default:
			owners[sum] = max(owners[sum], ownedByPeer)
		}
	}
	for _, r := range c.rooms {
		for _, e := range r.entries {
			add(e)
		}
	}
	for _, entries := range c.archive.byFile {
		for _, e := range entries {
			add(e)
		}
	}
	for _, o := range c.offers { // a full room may not have stored the message
		owners[o.Record.File.SHA256] = max(owners[o.Record.File.SHA256], ownedByPeer)
	}
	return owners
}

// Limits returns Options.Files with its defaults.
func (c *Chat) Limits() Limits { return c.files.limits }
