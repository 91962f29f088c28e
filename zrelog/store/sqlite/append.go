package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/disk/sqlitefile"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

const (
	// slots is the number of keys per microsecond. Further records, which occur with nodes that
	// report whole milliseconds, use the keys of later microseconds, up to maxKeyShift later.
	slots       = 1024
	maxKeyShift = 1_000_000
	// maxMicros keeps keys within 63 bits: the year 2255.
	maxMicros = 1<<53 - 1
)

// writer is the only connection that writes. Guarded by Store.mu.
type writer struct {
	path string
	file os.FileInfo // the database file when it was opened
	db   *sql.DB
	conn *sql.Conn
	stmt map[string]*sql.Stmt
	ids  *tables.Numbers

	hasLifetimes      bool // the lifetimes in the file are up to date
	hasTriedLifetimes bool // see prepareLifetimes
	addsRecords       bool // in the current transaction

	order []int           // indexes into the current batch, in the order of insertion
	next  map[int64]int64 // by microsecond, the first key that may be free
	rows  []recordRow     // the rows of the current batch, in the same order
	args  []any           // reused for the values of a group
	words []byte          // reused buffer for the search words of one record
}

const (
	insertWords  = "INSERT INTO words(rowid, w) VALUES(?,?)"
	insertMinute = "INSERT INTO minutes(minute, node, level, event, records, lost) VALUES(?,?,?,?,?,?) " +
		"ON CONFLICT DO UPDATE SET records = records + excluded.records, lost = lost + excluded.lost"
	insertArrivals = "INSERT INTO arrivals(hour, node, records) VALUES(?,?,?) ON CONFLICT DO UPDATE SET records = records + excluded.records"
	updateLast     = "UPDATE sources SET last = max(last, ?) WHERE id = ?"
)

func newWriter(ctx context.Context, path string, o Options) (w *writer, err error) {
	w = &writer{path: path, stmt: map[string]*sql.Stmt{}, next: map[int64]int64{}}
	w.ids = tables.NewNumbers(w)
	if !o.Existing {
		if _, err := disk.PrepareDatabase(path); err != nil {
			return nil, err
		}
	}
	w.db, err = sql.Open("sqlite", sqlitefile.Source(path, "rw", busyTimeout(lockTimeout)))
	if err != nil {
		return nil, err
	}
	w.conn, err = w.db.Conn(ctx)
	if err == nil {
		err = w.setUp(ctx, o)
	}
	if err == nil {
		w.file, err = os.Stat(path)
	}
	if err != nil {
		_ = w.close()
		return nil, err
	}
	return w, nil
}

// setUp configures the connection and upgrades the schema. It does not change a file that
// is not a log.
func (w *writer) setUp(ctx context.Context, o Options) error {
	switch v, err := versionOf(ctx, w.conn); {
	case err != nil:
		return err
	case v.version == 0 && o.Existing:
		return errEmpty
	}
	durable := "NORMAL"
	journal := sqlitefile.JournalMode(w.path)
	if o.Sync || journal != "WAL" { // With NORMAL, a power cut can corrupt a rollback journal.
		durable = "EXTRA" // FULL would not flush the deletion of a rollback journal.
	}
	for _, pragma := range []string{
		"auto_vacuum = INCREMENTAL", "journal_mode = " + journal, "synchronous = " + durable,
		"fullfsync = ON", // On macOS, a plain fsync leaves the data in the cache of the disk.
		fmt.Sprintf("cache_size = -%d", writerCache), fmt.Sprintf("wal_autocheckpoint = %d", walPages),
	} {
		if _, err := w.conn.ExecContext(ctx, "PRAGMA "+pragma); err != nil {
			return err
		}
	}
	return migrate(ctx, w.conn)
}

func (w *writer) close() error {
	var err error
	for _, s := range w.stmt {
		err = errors.Join(err, s.Close())
	}
	if w.conn != nil {
		err = errors.Join(err, w.conn.Close())
	}
	if w.db != nil {
		err = errors.Join(err, w.db.Close())
	}
	w.stmt = nil
	w.conn = nil
	w.db = nil
	return err
}

// prepared returns the prepared statement for text, and caches it.
func (w *writer) prepared(ctx context.Context, text string) (*sql.Stmt, error) {
	if s := w.stmt[text]; s != nil {
		return s, nil
	}
	s, err := w.conn.PrepareContext(ctx, text)
	if err == nil {
		w.stmt[text] = s
	}
	return s, err
}

func (w *writer) exec(ctx context.Context, text string, args ...any) error {
	s, err := w.prepared(ctx, text)
	if err == nil {
		_, err = s.ExecContext(ctx, args...)
	}
	return err
}

// Append implements store.Store, in one transaction.
func (s *Store) Append(ctx context.Context, records []zrelog.Record) error {
	s.prepareLifetimes(ctx)
	return s.write(ctx, func(ctx context.Context, w *writer) error { return w.append(ctx, records) })
}

// write runs work in a transaction. Once started, it ignores the cancellation of ctx, because the
// outcome of a canceled commit would be unknown. The deadline of ctx limits only the wait for a lock.
func (s *Store) write(ctx context.Context, work func(context.Context, *writer) error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.closed.Load():
		return store.ErrClosed
	case ctx.Err() != nil:
		return ctx.Err()
	case s.w == nil:
		return fmt.Errorf("%s: %w: it was opened read-only", s.path, store.ErrReadOnly)
	}
	deadline, hasDeadline := ctx.Deadline()
	ctx = context.WithoutCancel(ctx)
	if s.w.moved() {
		if err := s.reopenMoved(ctx); err != nil {
			return fmt.Errorf("%s: the file was moved, and a new one cannot be opened: %w", s.path, s.wrapError(err))
		}
	}
	if left := time.Until(deadline); hasDeadline && left < lockTimeout {
		s.w.setLockTimeout(ctx, left)
		defer s.w.setLockTimeout(ctx, lockTimeout)
	}
	if err := s.transact(ctx, work); err != nil {
		return fmt.Errorf("%s: %w", s.path, err)
	}
	return nil
}

func (w *writer) setLockTimeout(ctx context.Context, d time.Duration) {
	_, _ = w.conn.ExecContext(ctx, "PRAGMA "+busyTimeout(d)) // It does not access the file.
}

func (w *writer) append(ctx context.Context, records []zrelog.Record) error {
	w.addsRecords = true
	w.order = w.order[:0]
	for i := range records {
		w.order = append(w.order, i)
	}
	// The full-text index needs ascending keys.
	slices.SortStableFunc(w.order, func(a, b int) int {
		return int(micros(&records[a]) - micros(&records[b]))
	})
	if len(w.next) > tables.MaxCached {
		clear(w.next)
	}
	w.rows = w.rows[:0]
	for group := range slices.Chunk(w.order, groupSize) {
		if err := w.insertGroup(ctx, records, group); err != nil {
			return err
		}
	}
	// The words follow all rows, because each statement with several rows flushes the full-text index.
	tally := tables.NewTally()
	for n, i := range w.order {
		r, row := &records[i], &w.rows[n]
		w.words = appendTags(store.AppendRecord(w.words[:0], r), r, &row.Columns)
		if err := w.exec(ctx, insertWords, row.key, string(w.words)); err != nil {
			return err
		}
		tally.Add(r, &row.Columns, row.key/keysPerMinute, 0)
	}
	clear(w.rows)
	return w.writeTally(ctx, tally)
}

// writeTally adds what was counted to the tables minutes, arrivals, sources and nodes.
func (w *writer) writeTally(ctx context.Context, t tables.Tally) error {
	for m, sums := range t.Minutes {
		if err := w.exec(ctx, insertMinute, m.At, m.Node, m.Level, m.Event, sums.Records, sums.Lost); err != nil {
			return err
		}
	}
	for h, n := range t.Arrivals {
		if err := w.exec(ctx, insertArrivals, h.At, h.Node, n); err != nil {
			return err
		}
	}
	for source, seq := range t.Last {
		if err := w.exec(ctx, updateLast, seq, source); err != nil {
			return err
		}
	}
	if !w.hasLifetimes {
		return nil
	}
	return t.Lifetimes.Store(ctx, w.exec)
}

// keysPerMinute is the number of keys in a minute.
const keysPerMinute = 60_000_000 * slots

// freeKey returns the first unused key from key on.
func (w *writer) freeKey(ctx context.Context, key int64) (int64, error) {
	s, err := w.prepared(ctx, "SELECT key FROM records WHERE key >= ? ORDER BY key")
	if err != nil {
		return 0, err
	}
	rows, err := s.QueryContext(ctx, key)
	if err != nil {
		return 0, err
	}
	defer func() { _ = rows.Close() }()
	for taken := int64(0); rows.Next(); key++ {
		if err := rows.Scan(&taken); err != nil {
			return 0, err
		}
		if taken != key {
			break
		}
	}
	return key, rows.Err()
}

// micros returns the time that r is filed under, in microseconds since 1970. It starts at
// 1, because a Cursor with key 0 is zero.
func micros(r *zrelog.Record) int64 { return min(max(store.Filed(r)/1000, 1), maxMicros) }
