package dirstore

import (
	"context"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
)

// Store implements filemq.Store for a directory. It is safe for concurrent use.
type Store struct{ store *filestore.Store }

var _ filemq.Store = (*Store)(nil)

// ErrMoved means that Config.Dir no longer refers to the directory that the Store has open.
var ErrMoved = filestore.ErrMoved

// Open opens a directory as a Store, and starts scanning it. Unless cfg.ReadOnly is set, the Store
// writes partial files and a journal of digests and deletions to the subdirectory .filemq. The
// error matches filemq.ErrBusy if another Store, in any process, has the directory open. The caller
// must call Close.
func Open(cfg Config) (*Store, error) {
	store, err := filestore.Open(cfg.convert())
	if err != nil {
		return nil, err
	}
	return &Store{store}, nil
}

// Close closes the store and every open Partial. Blocked and later calls return an error that
// matches fs.ErrClosed.
func (s *Store) Close() error { return s.store.Close() }

// Moved returns nil as long as Config.Dir refers to the directory that the Store has open. It
// returns an error that matches ErrMoved if the directory was renamed or replaced, or a disk was
// mounted over it. The Store then keeps publishing the original directory, but receives no more
// files. To use the new directory, close the Store and call Open again.
func (s *Store) Moved() error { return s.store.Moved() }

// Settle waits until the current content of all known files is published, including those added by
// Link. It stops waiting for a file that keeps changing after 10 s or, with Config.Snapshot, after
// 2 s by default. After the same time, it stops waiting for changes that began after the call, so it
// also returns in a directory that is never quiet. The error is ctx.Err(), or matches fs.ErrClosed.
func (s *Store) Settle(ctx context.Context) error { return s.store.Settle(ctx) }

// Snapshot implements filemq.Source. It waits for the first scan. Files that changed while no Store
// was open may be reported later, by Changes.
func (s *Store) Snapshot(ctx context.Context) (filemq.State, error) { return s.store.Snapshot(ctx) }

// Changes implements filemq.Source.
func (s *Store) Changes(ctx context.Context, after filemq.Revision) (filemq.State, error) {
	return s.store.Changes(ctx, after)
}

// Open implements filemq.Source. The error matches filemq.ErrChanged if the file has changed and
// has not been republished yet.
func (s *Store) Open(ctx context.Context, name string) (filemq.Content, error) {
	return s.store.Open(ctx, name)
}

// OpenReading opens a file that is being hashed: see Config.Reading. Its entry has no digests.
func (s *Store) OpenReading(name string) (filemq.Content, error) { return s.store.OpenReading(name) }

// Link publishes the file at path under name, until Unlink or Close. The file is not copied, and
// may be outside the directory and Config.Links. Later changes are published too: see Config.Scan.
// Symbolic links are followed. A file with the same name in the directory takes precedence. The
// error matches [engine.ErrName] or fs.ErrNotExist, or explains why the file cannot be read.
func (s *Store) Link(name, path string) error { return s.store.Link(name, path) }

// Unlink stops publishing a file added by Link, without deleting it. It reports whether the link
// existed.
func (s *Store) Unlink(name string) bool { return s.store.Unlink(name) }

// Conflict checks whether a file can be created with this name. The error matches [engine.ErrName] if
// the system or the store rejects the name. It matches fs.ErrExist if the name is in use by a
// directory, or by a file with a different spelling that the file system treats as the same name.
func (s *Store) Conflict(name string) error { return s.store.Conflict(name) }

// Create implements filemq.Store. The error matches filemq.ErrFull if the file exceeds the
// remaining space.
func (s *Store) Create(ctx context.Context, want filemq.Entry) (filemq.Partial, error) {
	return s.store.Create(ctx, want)
}

// Resume is like Create, for a caller that verifies the ranges that Have returns. It also resumes a
// partial file of the same size if either SHA-256 is unknown, and Close keeps such a file.
func (s *Store) Resume(_ context.Context, want filemq.Entry) (filemq.Partial, error) {
	return s.store.Resume(want, fileguard.Terms{})
}

// Partials implements filemq.Store.
func (s *Store) Partials(ctx context.Context) ([]filemq.Begun, error) { return s.store.Partials(ctx) }

// Delete implements filemq.Store. For a linked file, it removes only the link. Concurrent calls share
// flushes.
func (s *Store) Delete(ctx context.Context, name string, at time.Time) error {
	return s.store.Delete(ctx, name, at)
}
