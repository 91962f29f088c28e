package memstore

import (
	"cmp"
	"context"
	"crypto/sha1"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/base/preset"
)

// Defaults of Options.
const (
	DefaultBytes     = 1 << 30
	DefaultDeletions = 1 << 16
)

// Options sets the limits of a Store. A zero field selects the default.
type Options struct {
	Bytes     int64 // size of all files and partials together
	Deletions int   // number of remembered deletions
}

// Store is an in-memory filemq.Store. Its content is lost when the program exits.
type Store struct {
	opt Options

	mu      sync.Mutex
	files   map[string]*file // includes deletions; guarded by mu
	dirs    map[string]int   // number of files below each directory; guarded by mu
	parts   map[string]*part // guarded by mu
	rev     filemq.Revision  // guarded by mu
	oldest  filemq.Revision  // first revision whose changes are known; guarded by mu
	deleted int              // number of deletions in files; guarded by mu
	bytes   int64            // guarded by mu
	changed chan struct{}    // closed at the next change; guarded by mu
}

// file is an entry with its content. Neither changes.
type file struct {
	entry filemq.Entry
	data  []byte
	rev   filemq.Revision
}

var _ filemq.Store = (*Store)(nil)

// New returns an empty store.
func New(opt Options) *Store {
	preset.Set(&opt.Bytes, DefaultBytes)
	preset.Set(&opt.Deletions, DefaultDeletions)
	return &Store{
		opt: opt, files: map[string]*file{}, dirs: map[string]int{}, parts: map[string]*part{},
		rev: 1, oldest: 1, changed: make(chan struct{}),
	}
}

// Put stores a copy of data as a file. The error matches [engine.ErrName], fs.ErrExist or
// filemq.ErrFull.
func (s *Store) Put(path string, data []byte, at time.Time) error {
	if err := engine.CheckName(path); err != nil {
		return err
	}
	data = slices.Clone(data)
	entry := entryOf(path, data, at)
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.nameConflict(path); err != nil {
		return err
	}
	if err := s.checkSpace(int64(len(data)) - s.sizeOf(path)); err != nil {
		return err
	}
	s.set(&file{entry: entry, data: data})
	return nil
}

// entryOf returns the entry of a content.
func entryOf(path string, data []byte, at time.Time) filemq.Entry {
	return filemq.Entry{
		Path: path, Size: int64(len(data)), ModTime: at, SHA1: sha1.Sum(data), SHA256: sha256.Sum256(data),
	}
}

// Get returns a copy of a file's content. ok is false if the file does not exist.
func (s *Store) Get(path string) (data []byte, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f := s.files[path]
	if f == nil || f.entry.Deleted {
		return nil, false
	}
	return slices.Clone(f.data), true
}

// Delete implements filemq.Store.
func (s *Store) Delete(_ context.Context, path string, at time.Time) error {
	if err := engine.CheckName(path); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if f := s.files[path]; f == nil || f.entry.Deleted {
		return nil
	}
	s.set(&file{entry: filemq.Entry{Path: path, Deleted: true, ModTime: at}})
	s.forget()
	return nil
}

// set replaces the entry of a path. The caller must hold mu.
func (s *Store) set(f *file) {
	if old := s.files[f.entry.Path]; old != nil {
		s.bytes -= int64(len(old.data))
		s.deleted -= count(old.entry.Deleted)
		s.countDirs(&old.entry, -1)
	}
	s.rev++
	f.rev = s.rev
	s.files[f.entry.Path] = f
	s.bytes += int64(len(f.data))
	s.deleted += count(f.entry.Deleted)
	s.countDirs(&f.entry, 1)
	close(s.changed)
	s.changed = make(chan struct{})
}

// countDirs adds n to the file count of each parent directory of a file. The caller must hold
// mu.
func (s *Store) countDirs(e *filemq.Entry, n int) {
	for i, c := range e.Path {
		if c == '/' && !e.Deleted {
			s.dirs[e.Path[:i]] += n
		}
	}
}

func count(b bool) int {
	if b {
		return 1
	}
	return 0
}

// forget drops the oldest half of the deletions if there are too many. Followers that
// have not received them need a snapshot. The caller must hold mu.
func (s *Store) forget() {
	if s.deleted <= s.opt.Deletions {
		return
	}
	var gone []*file
	for _, f := range s.files {
		if f.entry.Deleted {
			gone = append(gone, f)
		}
	}
	slices.SortFunc(gone, func(a, b *file) int { return cmp.Compare(a.rev, b.rev) })
	for _, f := range gone[:len(gone)-s.opt.Deletions/2] {
		delete(s.files, f.entry.Path)
		s.oldest = f.rev
		s.deleted--
	}
}

// Snapshot implements filemq.Source.
func (s *Store) Snapshot(context.Context) (filemq.State, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	st := filemq.State{Revision: s.rev}
	for _, f := range s.files {
		st.Entries = append(st.Entries, f.entry)
	}
	order.Sort(st.Entries, func(a, b filemq.Entry) int { return cmp.Compare(a.Path, b.Path) })
	return st, nil
}

// Changes implements filemq.Source.
func (s *Store) Changes(ctx context.Context, after filemq.Revision) (filemq.State, error) {
	for {
		s.mu.Lock()
		changed := s.changed
		if after < s.oldest || after > s.rev {
			s.mu.Unlock()
			return filemq.State{}, filemq.ErrRevision
		}
		if st := s.since(after); len(st.Entries) > 0 {
			s.mu.Unlock()
			return st, nil
		}
		s.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
			return filemq.State{}, ctx.Err()
		}
	}
}

// since returns the changes after a revision. The caller must hold mu.
func (s *Store) since(after filemq.Revision) filemq.State {
	st := filemq.State{Revision: s.rev}
	if after == s.rev {
		return st
	}
	var news []*file
	for _, f := range s.files {
		if f.rev > after {
			news = append(news, f)
		}
	}
	slices.SortFunc(news, func(a, b *file) int { return cmp.Compare(a.rev, b.rev) })
	for _, f := range news {
		st.Entries = append(st.Entries, f.entry)
	}
	return st
}

// Open implements filemq.Source.
func (s *Store) Open(_ context.Context, path string) (filemq.Content, error) {
	if err := engine.CheckName(path); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	f := s.files[path]
	if f == nil || f.entry.Deleted {
		return nil, fmt.Errorf("memstore: %q: %w", path, fs.ErrNotExist)
	}
	return content{f}, nil
}

// sizeOf returns the size of a file. The caller must hold mu.
func (s *Store) sizeOf(path string) int64 {
	if f := s.files[path]; f != nil {
		return int64(len(f.data))
	}
	return 0
}

// checkSpace returns an error if there is no room for more bytes. The caller must hold
// mu.
func (s *Store) checkSpace(more int64) error {
	if more > s.opt.Bytes-s.bytes {
		return fmt.Errorf("memstore: %w: %d bytes are used and %d more are needed, but the limit is %d", filemq.ErrFull, s.bytes, more, s.opt.Bytes)
	}
	return nil
}
