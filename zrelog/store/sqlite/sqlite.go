package sqlite

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/defaultlog"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

const (
	// readers limits the number of concurrent queries.
	readers = 4
	// lockTimeout is how long a statement waits for other programs.
	lockTimeout = 5 * time.Second
	// writerCache and readerCache are the cache sizes of a connection, in KiB.
	writerCache = 8 << 10
	readerCache = 4 << 10
	// walPages is the size of the write-ahead log, in 4 KiB pages, that triggers a checkpoint.
	walPages = 4000
)

// Options configures Open. With the zero value, Open creates the file if it does not exist.
type Options struct {
	// Existing makes Open return store.ErrMissing if there is no file.
	Existing bool
	// ReadOnly opens an existing file only for reading: Append and Prune return
	// store.ErrReadOnly. Another program may write to the file at the same time, but
	// once the store has salvaged a damaged log, it sees no further records.
	ReadOnly bool
	// Sync makes Append wait until the data is on disk, so that it also survives a power failure.
	// This costs a few milliseconds per batch.
	Sync bool
	// Lock is the file named like the log plus ".lock", if the caller holds the lock on it that keeps other collectors
	// out. If it is empty, the store allocates disk space to it, with which it can delete records on a full disk.
	Lock *os.File
	// Logger receives warnings. If it is nil, they go to slog.Default.
	Logger *slog.Logger
}

// Store is a log in one file. It implements store.Store.
type Store struct {
	path    string
	opt     Options
	opened  os.FileInfo // nil if Open has created the file
	closed  atomic.Bool
	wasFull atomic.Bool // the disk was full since Prune last removed records

	upgrading   sync.WaitGroup
	stopUpgrade context.CancelFunc // nil if none was started
	isUpgrading atomic.Bool        // an upgrade in the background is making progress

	reserveFile *os.File // has the reserve; may be nil
	readFlags   string   // what a data source name needs to read the file
	cache       cache

	mu         sync.Mutex
	w          *writer    // guarded by mu; nil if the file may only be read
	inherited  []position // kept until a moved file has a successor; guarded by mu
	reserved   int64      // bytes in the reserve; guarded by mu
	pruneSpace int64      // bytes that Prune needs; guarded by mu
	nextRepair time.Time  // none is attempted earlier; guarded by mu

	// reading is read-locked by each query, and write-locked while the file is replaced. Lock
	// order: mu, reading.
	reading sync.RWMutex
	read    *sql.DB // guarded by reading
	copyDir string  // contains the copy that a reader has salvaged; either lock allows reading it
}

var _ store.Store = (*Store)(nil)

// Open opens the log in the file at path. Unless o.ReadOnly is set, it upgrades a file to version 3.
//
// The first write upgrades it to version 4. Unless o.Existing is set too, Open does that itself, and converts the records
// in the background, while the log is used.
func Open(ctx context.Context, path string, o Options) (_ *Store, err error) {
	if !sqlitefile.Available {
		return nil, sqlitefile.ErrUnavailable
	}
	o.Logger = defaultlog.Or(o.Logger)
	s := &Store{path: path, opt: o}
	defer func() {
		if err != nil {
			err = sqlitefile.Explain(path, err) // before Close frees descriptors
			_ = s.Close()
		}
	}()
	s.opened, err = os.Stat(path)
	if err = disk.Explain(path, err); err != nil && (o.Existing || o.ReadOnly) {
		if errors.Is(err, fs.ErrNotExist) {
			return nil, store.ErrMissing
		}
		return nil, err
	}
	if !o.ReadOnly {
		if err := setAside(path, o.Logger); err != nil {
			return nil, err
		}
		s.adoptReserve()
		s.w, err = newWriterAfterCrash(ctx, path, o)
		if err != nil {
			return nil, s.wrapError(err)
		}
	}
	if err = s.openReaders(readSource(path)); err != nil {
		return s, err
	}
	if !o.ReadOnly {
		if !o.Existing && ctx.Err() == nil {
			s.startUpgrade(ctx)
		}
		return s, ctx.Err()
	}
	check := func(bool) error { return s.checkVersion(ctx) }
	err = s.repairing(ctx, check)
	code := sqlitefile.Code(err)
	cannotCreateFiles := code == sqlitefile.ReadOnly || code == sqlitefile.CannotOpen
	if cannotCreateFiles && !pending(path) {
		// SQLite cannot create its auxiliary files next to the database. No program can be writing
		// to it then, so it is safe to read without them.
		_ = s.read.Close()
		s.readFlags = "&immutable=1"
		if err = s.openReaders(readSource(path) + s.readFlags); err == nil {
			err = s.repairing(ctx, check)
		}
	}
	return s, s.wrapError(err)
}

// busyTimeout returns the pragma for how long a statement waits for other programs.
func busyTimeout(d time.Duration) string { return fmt.Sprintf("busy_timeout(%d)", d.Milliseconds()) }

// readSource returns the data source name for reading.
func readSource(path string) string {
	return sqlitefile.Source(path, "ro", busyTimeout(lockTimeout), fmt.Sprintf("cache_size(-%d)", readerCache), "query_only(1)")
}

// openReaders opens the connections for reading.
func (s *Store) openReaders(source string) (err error) {
	s.read, err = sql.Open("sqlite", source)
	if err == nil {
		s.read.SetMaxOpenConns(readers)
		s.read.SetMaxIdleConns(readers)
	}
	return err
}

// resolved follows symbolic links, as SQLite does. If that fails, so does the next access to the file.
func resolved(path string) string {
	target, _ := disk.PrepareStore(path)
	return cmp.Or(target, path)
}

// pending reports whether the WAL file contains commits. Readers leave an empty one behind.
func pending(path string) bool {
	wal, err := os.Stat(resolved(path) + "-wal")
	return err == nil && wal.Size() > 0
}

// checkVersion returns an error if the file has an earlier version, which a reader can't
// upgrade.
func (s *Store) checkVersion(ctx context.Context) error {
	v, err := versionOf(ctx, s.read)
	switch {
	case err != nil:
		return err
	case v.version == 0:
		return errEmpty
	case v.version < rowsVersion:
		return fmt.Errorf("%w: its schema is from an earlier version; open it for writing once to upgrade it", store.ErrReadOnly)
	}
	return nil
}

// Close implements store.Store. It is safe to call more than once.
func (s *Store) Close() error {
	if s.stopUpgrade != nil {
		s.stopUpgrade()
	}
	s.upgrading.Wait()
	s.closed.Store(true)
	s.mu.Lock()
	defer s.mu.Unlock()
	var err error
	if s.read != nil {
		s.finishMove()
		if s.opt.ReadOnly && disk.StoreMoved(s.path, s.opened) {
			s.opt.Logger.Warn("the log was moved or rebuilt while it was read, so its newest records may be missing", "file", s.path)
		}
		err = errors.Join(s.read.Close(), disk.OS.RemoveAll(s.copyDir))
	}
	if s.w != nil {
		s.freeReserve()                     // for the last checkpoint
		err = errors.Join(err, s.w.close()) // close the writer last, so that it removes the extra files
		s.w = nil
		s.restoreReserve()
	}
	return err
}

var errorsByCode = map[int]error{
	sqlitefile.Busy: store.ErrBusy, sqlitefile.Locked: store.ErrBusy, sqlitefile.ReadOnly: store.ErrReadOnly,
	sqlitefile.Full: store.ErrFull, sqlitefile.NotDatabase: store.ErrForeign,
}

// wrapError makes err match an error of package store.
func (s *Store) wrapError(err error) error {
	if err == nil {
		return nil
	}
	if s.closed.Load() {
		return store.ErrClosed
	}
	if sqlitefile.Code(err) == sqlitefile.Corrupt {
		return fmt.Errorf("%w (%w): a collector rebuilds %s if the disk has room for a copy; otherwise, move it away to start a new log", store.ErrCorrupt, err, s.path)
	}
	if meaning := errorsByCode[sqlitefile.Code(err)]; meaning != nil {
		return fmt.Errorf("%w (%w)", meaning, err)
	}
	if sqlitefile.Code(err) == sqlitefile.CannotOpen { // readers connect on demand
		return sqlitefile.Explain(s.path, err)
	}
	return err
}
