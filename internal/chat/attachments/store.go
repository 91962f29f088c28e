package attachments

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/tempdir"
	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
)

// Suffixes of the files in the store. A complete attachment has none.
const (
	partSuffix    = ".part"    // an incomplete download
	uploadSuffix  = ".upload"  // a staged file
	previewSuffix = ".preview" // a cached preview
)

var errEnded = errors.New("the chat has ended")

// A Store stores attachments in files that are named after their digests.
type Store struct {
	limits    Limits
	quota     int64
	ranks     func() map[string]retention.Rank
	eraseDue  chan struct{}
	freeSpace func(dir string) (free, defaultReserve int64, isKnown bool)
	downloads downloadSlots

	// claims locks a name, so that only one goroutine at a time downloads or verifies that file.
	claims goroutine.KeyedMutex

	// accounting serializes decisions about space. It is held while the directory is read, so only
	// operations that add or delete files take it.
	accounting sync.Mutex
	users      map[string]int // by digest: see Use; guarded by accounting

	mu        sync.Mutex
	dir       string // empty until a temporary directory is needed
	temporary bool
	closed    bool
	used      int64                  // upper estimate of the stored bytes
	verified  map[string]fs.FileInfo // by digest: the file as it was when its digest last matched
	pinned    map[string]int64       // by digest, their sizes: never evicted in this run
	dropped   map[string]bool        // by digest: see Drop
	reserved  map[*reservation]bool
	staging   map[string]*staging // by the ID of a guest, or "" for the host
}

// A Config contains the settings of a Store.
type Config struct {
	Dir    string // if empty, the store is temporary
	Limits Limits
	// KeepsFiles means that Dir has attachments of notes or kept messages.
	KeepsFiles bool
	// Ranks returns the rank of every file that a message refers to, by digest. Other files are deleted.
	Ranks func() map[string]retention.Rank
	// EraseDue gets a value, without blocking, when EraseDropped has work to do.
	EraseDue chan struct{}
	// FreeSpace returns the free bytes on the disk of a directory, and the default for Limits.Reserve. If it is
	// nil, the store asks the operating system.
	FreeSpace func(dir string) (free, defaultReserve int64, isKnown bool)
}

// New returns a store. It creates the directory only when it needs it.
func New(cfg Config) *Store {
	limits := cfg.Limits.withDefaults()
	s := &Store{
		limits:    limits,
		quota:     limits.storeQuota(),
		ranks:     cfg.Ranks,
		eraseDue:  cfg.EraseDue,
		freeSpace: cfg.FreeSpace,
		dir:       cfg.Dir,
		temporary: cfg.Dir == "",
		verified:  map[string]fs.FileInfo{},
		pinned:    map[string]int64{},
		dropped:   map[string]bool{},
		users:     map[string]int{},
		reserved:  map[*reservation]bool{},
		staging:   map[string]*staging{},
	}
	if s.freeSpace == nil {
		s.freeSpace = diskFree
	}
	// The default must not evict kept attachments that an earlier run had more space for.
	if cfg.KeepsFiles && limits.Upload == model.MaxFile {
		isScratch := func(f storedFile) bool { return filepath.Ext(f.Name()) != "" } // peers and guests can leave those behind
		s.quota = max(s.quota, totalSize(slices.DeleteFunc(s.list(), isScratch)))
	}
	return s
}

// ensureDir returns the store's directory, and creates it if necessary.
func (s *Store) ensureDir() (dir string, err error) {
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

// Path returns the path for a file, or "" if the store has no directory yet.
func (s *Store) Path(name string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.dir == "" {
		return ""
	}
	return filepath.Join(s.dir, name)
}

// Has reports whether the store contains an attachment. It reads the file only on first use in a run, and
// after its size or modification time has changed. The caller should have claimed the digest, so that
// concurrent requests do not all read it.
func (s *Store) Has(ctx context.Context, want model.File) bool {
	path := s.Path(want.SHA256)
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
	if !want.IsAt(ctx, path) {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.verified[want.SHA256] = info
	return true
}

// commit moves a file whose digest the caller has computed into the store.
func (s *Store) commit(from string, file model.File) error {
	// The modification time orders evictions, and starts the grace period of an unreferenced file.
	if err := disk.OS.Chtimes(from, time.Time{}, time.Now()); err != nil {
		return err
	}
	path := s.Path(file.SHA256)
	if err := disk.OS.Rename(from, path); err != nil {
		// Windows cannot replace an open file, which is harmless if that file has the same content.
		if !s.Has(context.Background(), file) {
			return err
		}
		return disk.OS.Remove(from)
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
func (s *Store) remove(name string) bool {
	s.mu.Lock()
	delete(s.verified, name)
	delete(s.pinned, name)
	s.mu.Unlock()
	return disk.OS.Remove(s.Path(name)) == nil
}

// Close discards staged files, and removes a temporary store.
func (s *Store) Close() error {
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

// open opens a stored attachment. It returns nil if the store does not have it.
func (s *Store) open(ctx context.Context, f model.File) (*os.File, error) {
	release, err := s.claims.Lock(ctx, f.SHA256)
	if err != nil {
		return nil, err
	}
	defer release()
	if !s.Has(ctx, f) {
		return nil, ctx.Err()
	}
	return os.Open(s.Path(f.SHA256))
}

// Exists reports whether the store has a file with a name, without verifying it.
func (s *Store) Exists(name string) bool {
	_, err := os.Stat(s.Path(name))
	return err == nil
}

// copyOut replaces path with a copy of content, and removes it again if that fails.
func (s *Store) copyOut(content io.Reader, size int64, path string) error {
	if err := disk.OS.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	space, err := s.reserve(&reservation{path: path, size: size})
	if err != nil {
		return err
	}
	defer space.release()
	file, err := disk.OS.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return err
	}
	_, err = io.Copy(reservedWriter{space, file, io.Discard}, content)
	if err := cmp.Or(err, file.Sync(), file.Close()); err != nil {
		return errors.Join(err, disk.OS.Remove(path))
	}
	return nil
}

// CopyOut replaces path with a verified copy of a stored attachment, and reports whether the store has it.
func (s *Store) CopyOut(ctx context.Context, f model.File, path string) (isStored bool, err error) {
	stored, err := s.open(ctx, f)
	if stored == nil {
		return false, err
	}
	defer stored.Close()
	return true, s.copyOut(disk.Cancelable(ctx, stored), f.Size, path)
}

// Pin keeps a stored attachment from being evicted until Close, and returns its path. The file gets
// the modification time of f. The caller must not modify it. Pinned files count towards the quota, and Pin fails
// if they would exceed it.
func (s *Store) Pin(f model.File) (string, error) {
	s.accounting.Lock()
	defer s.accounting.Unlock()
	path := s.Path(f.SHA256)
	if _, err := os.Stat(path); err != nil {
		return "", fmt.Errorf("the attachment is no longer stored: %w", err)
	}
	_ = disk.OS.Chtimes(path, time.Time{}, f.ModTime()) // some file systems cannot set it
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.pinnedBytes()-s.pinned[f.SHA256]+f.Size > s.quota {
		return "", fmt.Errorf("%w: the published files would exceed the space for attachments (--max-upload)", ErrNoSpace)
	}
	s.pinned[f.SHA256] = f.Size
	return path, nil
}

// pinnedBytes returns the size of the pinned files. The caller must hold mu.
func (s *Store) pinnedBytes() (total int64) {
	for _, size := range s.pinned {
		total += size
	}
	return total
}
