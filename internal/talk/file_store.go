package talk

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/disk/tempdir"
	"github.com/zyremesh/go-zyre/internal/goroutine"
	"github.com/zyremesh/go-zyre/zyre"
)

// Suffixes of the files in the store. A complete attachment has none.
const (
	partSuffix    = ".part"    // an incomplete download
	uploadSuffix  = ".upload"  // a staged file
	previewSuffix = ".preview" // a cached preview
)

var errEnded = errors.New("the chat has ended")

// A fileStore stores attachments in files that are named after their digests.
type fileStore struct {
	limits    Limits
	quota     int64
	owners    func() map[string]owner                                     // by digest, for every file that a message refers to
	freeSpace func(dir string) (free, defaultReserve int64, isKnown bool) // diskFree, except in tests
	downloads *downloadSlots
	linkDir   string // see linkKeptFiles; empty for a temporary store

	// claims locks a name, so that only one goroutine at a time downloads or verifies that file.
	claims goroutine.KeyedMutex

	// The chat's mu guards these.
	prefetching map[zyre.ID]signal           // wakes the prefetchLoop of a sender
	inbox       func(sum string) []SavedFile // nil without an inbox

	// accounting serializes decisions about space. It is held while the directory is read, so only
	// operations that add or delete files take it.
	accounting sync.Mutex
	users      map[string]int // by digest: see useFile; guarded by accounting

	mu        sync.Mutex
	dir       string // empty until a temporary directory is needed
	temporary bool
	closed    bool
	used      int64                  // upper estimate of the stored bytes
	verified  map[string]fs.FileInfo // by digest: the file as it was when its digest last matched
	pinned    map[string]bool        // by digest: never evicted in this run
	dropped   map[string]bool        // by digest: see dropAttachment
	reserved  map[*reservation]bool
	staging   map[string]*staging // by Seat.guest
}

// newFileStore returns a store in a state directory, or a temporary store if stateDir is empty.
func newFileStore(stateDir string, limits Limits, owners func() map[string]owner) *fileStore {
	limits = limits.withDefaults()
	s := &fileStore{
		limits:      limits,
		quota:       limits.storeQuota(),
		owners:      owners,
		freeSpace:   diskFree,
		downloads:   newDownloadSlots(),
		temporary:   stateDir == "",
		verified:    map[string]fs.FileInfo{},
		pinned:      map[string]bool{},
		dropped:     map[string]bool{},
		users:       map[string]int{},
		prefetching: map[zyre.ID]signal{},
		reserved:    map[*reservation]bool{},
		staging:     map[string]*staging{},
	}
	if !s.temporary {
		s.dir = filepath.Join(stateDir, "files")
		s.linkDir = filepath.Join(stateDir, archiveDir, "files")
	}
	// The default must not evict kept attachments that an earlier run had more space for.
	if links, _ := os.ReadDir(s.linkDir); len(links) > 0 && limits.Upload == MaxFile {
		isScratch := func(f storedFile) bool { return filepath.Ext(f.Name()) != "" } // peers and guests can leave those behind
		s.quota = max(s.quota, totalSize(slices.DeleteFunc(s.list(), isScratch)))
	}
	return s
}

// ensureDir returns the store's directory, and creates it if necessary.
func (s *fileStore) ensureDir() (dir string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return "", errEnded
	}
	if s.dir == "" {
		s.dir, err = tempdir.Make("", "zyre-chat-")
		return s.dir, err
	}
	return s.dir, disk.MkdirAll(s.dir, 0o700)
}

// path returns the path for a file, or "" if the store has no directory yet.
func (s *fileStore) path(name string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.dir == "" {
		return ""
	}
	return filepath.Join(s.dir, name)
}

// has reports whether the store contains an attachment. It reads the file only on first use in a run, and
// after its size or modification time has changed. The caller should have claimed the digest, so that
// concurrent requests do not all read it.
func (s *fileStore) has(ctx context.Context, want File) bool {
	path := s.path(want.SHA256)
	info, err := os.Stat(path)
	if err != nil || info.Size() != want.Size {
		return false
	}
	s.mu.Lock()
	known := s.verified[want.SHA256]
	s.mu.Unlock()
	if known != nil && known.Size() == info.Size() && known.ModTime().Equal(info.ModTime()) {
		return true
	}
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	if !want.Matches(ctx, file) {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.verified[want.SHA256] = info
	return true
}

// commit moves a file whose digest the caller has computed into the store.
func (s *fileStore) commit(from string, file File) error {
	// The modification time orders evictions, and starts the grace period of an unreferenced file.
	if err := os.Chtimes(from, time.Time{}, time.Now()); err != nil {
		return err
	}
	path := s.path(file.SHA256)
	if err := os.Rename(from, path); err != nil {
		// Windows cannot replace an open file, which is harmless if that file has the same content.
		if !s.has(context.Background(), file) {
			return err
		}
		return os.Remove(from)
	}
	info, err := os.Stat(path)
	if err := errors.Join(err, disk.FlushName(path)); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.verified[file.SHA256] = info
	s.used += file.Size
	return nil
}

// remove deletes a file from the store, and reports whether it could.
func (s *fileStore) remove(name string) bool {
	s.mu.Lock()
	delete(s.verified, name)
	delete(s.pinned, name)
	s.mu.Unlock()
	if s.linkDir != "" {
		_ = os.Remove(filepath.Join(s.linkDir, name)) // most files have no link
	}
	return os.Remove(s.path(name)) == nil
}

// A semaphore limits concurrency to its capacity.
type semaphore chan struct{}

func (s semaphore) acquire(ctx context.Context) error {
	select {
	case s <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (s semaphore) release() { <-s }

// close discards staged files, and removes a temporary store.
func (s *fileStore) close() error {
	s.mu.Lock()
	s.closed = true
	dir := s.dir
	var staged []*Upload
	for _, st := range s.staging {
		staged = append(staged, st.all()...)
	}
	s.mu.Unlock()
	for _, u := range staged {
		u.Discard()
	}
	if !s.temporary || dir == "" {
		return nil
	}
	return tempdir.Remove(dir)
}
