// Package boxfile reads and writes the SQLite file of a letter box, for package letters and for the
// commands. Several programs may use one file concurrently, but only one sends its letters.
package boxfile

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/defaultlog"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
	"github.com/zyremesh/go-zyre/zre"
)

// ErrClosed is returned by writes after Close.
var ErrClosed = errors.New("the file is closed")

// readers is the number of read connections.
const readers = 4

// A File is an open box. It is safe for concurrent use.
type File struct {
	path      string
	info      os.FileInfo // the file that path referred to when it was opened
	write     *sql.DB     // one connection
	read      *sql.DB
	stmtCache map[string]*sql.Stmt // prepared statements, by their text
	ctx       context.Context      // canceled by Close
	end       context.CancelCauseFunc
	ended     chan struct{} // closed when the writer goroutine has exited
	watch     func(error)

	hasLog    bool // the file uses a write-ahead log, not a rollback journal
	pageBytes int64
	troubled  atomic.Bool // see troubleSuffix

	// Log gets the warnings about a nearly full disk. It may be replaced before the first write.
	Log *slog.Logger

	role       role
	triedSpare atomic.Bool // the file was moved, and the owner has tried to make a spare copy
	spare      spare       // guarded by turn

	turn  chan struct{} // holds an element while the write connection is in use
	slow  *time.Timer   // runs while the write connection is in use
	holds atomic.Int32  // number of open Held transactions
	tally tally         // guarded by turn

	reserve  int64    // the reserve for which the log was last limited; guarded by turn
	warnings sync.Map // those that have been logged

	shrinkFailed time.Time // only Compact uses it

	wake    chan struct{}
	mu      sync.Mutex
	queue   []*change
	packing packing
	closed  bool
}

// role indicates whether this program holds the box's lock.
type role int

const (
	guest role = iota
	owner
)

// Open opens a file, creating it if necessary. If watch is not nil, it is called with the result of
// each transaction, and with an error when a transaction is slow.
func Open(ctx context.Context, path string, watch func(error)) (*File, error) {
	return openAs(ctx, path, watch, guest)
}

func openAs(ctx context.Context, path string, watch func(error), as role) (*File, error) {
	if !sqlitefile.Available {
		return nil, sqlitefile.ErrUnavailable
	}
	f := &File{
		role:      as,
		stmtCache: map[string]*sql.Stmt{},
		watch:     watch,
		ended:     make(chan struct{}),
		turn:      make(chan struct{}, 1),
		wake:      make(chan struct{}, 1),
		Log:       defaultlog.Or(nil).With("file", path),
	}
	if watch == nil {
		f.watch = func(error) {}
	}
	f.ctx, f.end = context.WithCancelCause(context.Background())
	if err := f.open(ctx, path); err != nil {
		f.end(ErrClosed)
		isNoDatabase := errors.Is(err, errNotBox) || sqlitefile.Code(err) == sqlitefile.NotDatabase
		if isNoDatabase && disk.StartsWithZeros(f.path) {
			err = errZeroed
		}
		return nil, errors.Join(sqlitefile.Explain(path, err), f.closeDatabases()) // Closing would hide a lack of descriptors.
	}
	if as == owner {
		noteInode(f.path, inode(f.info))
		f.troubled.Store(f.trouble() != "")
	}
	f.slow = time.AfterFunc(time.Hour, func() { f.watch(errSlow) })
	f.slow.Stop()
	go f.run()
	return f, nil
}

// find sets the file's path and identity, creating the file if necessary.
func (f *File) find(path string) (err error) {
	f.path, err = disk.PrepareStore(path)
	if err != nil {
		return err
	}
	if _, err := os.Lstat(f.path + formats.RescueSuffix); err == nil {
		return errRescuing
	}
	f.info, err = checkPlace(f.path, f.role)
	if err != nil || f.info != nil {
		return err
	}
	if _, err = disk.PrepareDatabase(f.path); err != nil {
		return err
	}
	f.info, err = os.Stat(f.path)
	return err
}

func (f *File) open(ctx context.Context, path string) (err error) {
	if err := f.find(path); err != nil {
		return err
	}
	size := f.measure().file
	needed, err := neededSize(f.path)
	size = max(size, f.measure().file) // A checkpoint may have made the file larger or smaller meanwhile.
	if err != nil || size < needed {
		return cmp.Or(err, errShort)
	}
	f.write, err = f.pool(writeSource(f.path, "busy_timeout(0)")) // The writer waits for locks in whileBusy.
	if err != nil {
		return err
	}
	f.write.SetMaxOpenConns(1)
	f.read, err = f.pool(readSource(f.path))
	if err != nil {
		return err
	}
	f.read.SetMaxOpenConns(readers)
	f.read.SetMaxIdleConns(readers)
	if err := f.whileBusy(ctx, func() error { return f.prepare(ctx) }); err != nil {
		return err
	}
	if err := f.readLayout(); err != nil {
		return err
	}
	if needed == 0 && size%f.pageBytes != 0 { // SQLite would complete the last page with zeros.
		return errShort
	}
	for _, text := range []string{
		insertLetter, countNew, selectPages, selectOldestSettled, markSent, markLast, markNext, settleOne, noteWaited, insertReceipt,
	} {
		if err := f.whileBusy(ctx, func() error { return f.cacheStatement(f.write, text) }); err != nil {
			return err
		}
	}
	for _, text := range []string{selectView, selectHead, selectContent, selectReceipt} {
		if err := f.cacheStatement(f.read, text); err != nil {
			return err
		}
	}
	return nil
}

func (f *File) cacheStatement(db *sql.DB, text string) (err error) {
	f.stmtCache[text], err = db.Prepare(text)
	return err
}

func writeSource(path, busyTimeout string) string {
	// On macOS, only fullfsync flushes the disk's cache. EXTRA also flushes the deletion of a rollback journal,
	// and costs nothing with a write-ahead log.
	return sqlitefile.Source(path, "rw", busyTimeout, "synchronous(EXTRA)", "fullfsync(1)", checkpointPages, logLimit) + "&_txlock=immediate"
}

func readSource(path string) string {
	return sqlitefile.Source(path, "rw", "busy_timeout(5000)", "query_only(1)", "fullfsync(1)")
}

// Path returns the absolute path of the file.
func (f *File) Path() string { return f.path }

// Close fails the writes that have not started, rolls back a Held transaction, and closes the file. It
// must be called exactly once.
func (f *File) Close() error {
	f.mu.Lock()
	f.closed = true
	f.mu.Unlock()
	f.end(ErrClosed)
	<-f.ended
	f.turn <- struct{}{}
	if err := f.checkTurn(); err != nil {
		f.watch(err)
	}
	err := f.closeDatabases()
	if f.role == owner && !disk.StoreMoved(f.path, f.info) {
		noteInode(f.path, "")
	}
	return err
}

func (f *File) closeDatabases() (err error) {
	for _, db := range []*sql.DB{f.read, f.write} {
		if db != nil {
			err = errors.Join(err, db.Close())
		}
	}
	return err
}

// Use opens the file, calls do, and closes it.
func Use(ctx context.Context, path string, do func(*File) error) error {
	f, err := Open(ctx, path, nil)
	if err != nil {
		return err
	}
	return errors.Join(do(f), f.Close())
}

// collect scans all rows, each into the destinations that scan returns for it.
func collect[T any](rows *sql.Rows, err error, scan func(*T) []any) (all []T, _ error) {
	if err != nil {
		return nil, err
	}
	for err == nil && rows.Next() {
		var row T
		err = rows.Scan(scan(&row)...)
		all = append(all, row)
	}
	return all, errors.Join(err, rows.Err(), rows.Close())
}

// formatIDs joins IDs with spaces, omitting zero IDs.
func formatIDs(ids ...zre.ID) string {
	var words []string
	for _, id := range ids {
		if !id.IsZero() {
			words = append(words, id.String())
		}
	}
	return strings.Join(words, " ")
}

// idColumn scans the text of one ID.
type idColumn struct{ id *zre.ID }

func (c idColumn) Scan(value any) error {
	text, _ := value.(string)
	*c.id, _ = zre.ParseID(text) // The empty string yields the zero ID.
	return nil
}

// idsColumn scans what formatIDs has written.
type idsColumn struct{ ids *[]zre.ID }

func (c idsColumn) Scan(value any) error {
	text, _ := value.(string)
	for word := range strings.FieldsSeq(text) {
		if id, err := zre.ParseID(word); err == nil {
			*c.ids = append(*c.ids, id)
		}
	}
	return nil
}
