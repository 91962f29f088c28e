package attachments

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

	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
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
	Upload  int64 // size of one file from a guest; if zero, model.MaxFile
}

func (l Limits) withDefaults() Limits {
	const largest = 1 << 50 // keeps the quotas from overflowing
	l.Upload = min(cmp.Or(l.Upload, model.MaxFile), largest)
	return l
}

func (l Limits) storeQuota() int64 { return max(minStoreQuota, 4*l.Upload) }

func (l Limits) guestQuota() int64 { return max(minGuestQuota, 2*l.Upload) }

// CheckFile returns an error if a file exceeds Limits.File.
func (l Limits) CheckFile(size int64) error {
	if l.File > 0 && size > l.File {
		return fmt.Errorf("%w: this chat accepts up to %s (--max-file)", ErrTooLarge, usertext.PreciseSize(l.File))
	}
	return nil
}

// A storedFile is a file in the store that may be deleted.
type storedFile struct {
	fs.FileInfo
	rank     retention.Rank
	isOrphan bool // no message refers to it, and none will
}

func totalSize(files []storedFile) (total int64) {
	for _, f := range files {
		total += f.Size()
	}
	return total
}

// list returns the files that are neither being written nor pinned, in the order of eviction.
func (s *Store) list() (files []storedFile) {
	entries, _ := os.ReadDir(s.Path("")) // the directory may not exist yet
	ranks := s.ranks()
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
		rank, isReferenced := ranks[sum]
		f := storedFile{FileInfo: info, rank: rank}
		switch {
		case strings.HasSuffix(entry.Name(), uploadSuffix):
			f.isOrphan = true // left over from an earlier run
		case !isReferenced && time.Since(info.ModTime()) > orphanGrace:
			f.isOrphan = true
		case !isReferenced:
			f.rank = retention.OnlyCopy // its message may be about to be sent
		case hasSuffix:
			f.rank = retention.Cached
		}
		files = append(files, f)
	}
	slices.SortFunc(files, func(a, b storedFile) int {
		return cmp.Or(order.FalseFirst(b.isOrphan, a.isOrphan), cmp.Compare(a.rank, b.rank), a.ModTime().Compare(b.ModTime()))
	})
	return files
}

// evict deletes orphans, and then further files until it has freed enough bytes. It returns the bytes freed.
func (s *Store) evict(files []storedFile, enough int64) (freed int64) {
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

// Prune deletes unreferenced files, and then the oldest files until the rest fit in the quota. It spares the
// files that have just been added, which might otherwise be the first to go.
func (s *Store) Prune(added ...model.File) {
	s.accounting.Lock()
	defer s.accounting.Unlock()
	files := s.list()
	s.mu.Lock()
	total := totalSize(files) + s.pinnedBytes()
	s.mu.Unlock()
	isAdded := map[string]bool{}
	for _, f := range added {
		isAdded[f.SHA256] = true
	}
	files = slices.DeleteFunc(files, func(f storedFile) bool { return isAdded[f.Name()] })
	total -= s.evict(files, total-s.Quota())
	s.mu.Lock()
	defer s.mu.Unlock()
	s.used = total
}

// PruneIfFull is like prune, but does not read the directory unless the quota may be exceeded.
func (s *Store) PruneIfFull(added ...model.File) {
	s.mu.Lock()
	isFull := s.used > s.quota
	s.mu.Unlock()
	if isFull {
		s.Prune(added...)
	}
}

// A Usage is the space that an attachment uses in the store.
type Usage struct {
	Bytes      int64 // includes partial downloads and the preview
	IsComplete bool  // the file itself is there; its digest is not verified
}

// Contents returns the usage of each attachment, by digest.
func (s *Store) Contents() map[string]Usage {
	entries, _ := os.ReadDir(s.Path("")) // the directory may not exist yet
	contents := map[string]Usage{}
	for _, entry := range entries {
		sum, _, hasSuffix := strings.Cut(entry.Name(), ".")
		if info, err := entry.Info(); err == nil {
			contents[sum] = Usage{contents[sum].Bytes + info.Size(), contents[sum].IsComplete || !hasSuffix}
		}
	}
	return contents
}

// Space returns the arguments of retention.FileBudget.Fits.
func (s *Store) Space() (capacity, spare int64) {
	capacity = s.Quota()
	if s.limits.Inbox > 0 {
		capacity = min(capacity, s.limits.Inbox/2) // whispered files may use the other half
	}
	_, _ = s.ensureDir() // the download reports a failure
	spare, _, isKnown := s.spareSpace(s.Path(partSuffix))
	if !isKnown {
		spare = capacity
	}
	return capacity, spare
}

// Limits returns Config.Limits with its defaults.
func (s *Store) Limits() Limits { return s.limits }

// Quota returns the bytes to which the store is pruned. It never waits for the disk.
func (s *Store) Quota() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.quota
}

// SetQuota replaces the quota that follows from the limits. It takes effect at the next Prune.
func (s *Store) SetQuota(bytes int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.quota = bytes
}

// IsNearlyFull reports whether more than 75% of the quota is used. One file can take the rest.
func (s *Store) IsNearlyFull() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.used > s.quota/4*3
}
