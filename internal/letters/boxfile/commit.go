package boxfile

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
)

const (
	// maxBatch is the maximum number of changes in one transaction.
	maxBatch = 512
	// lockTimeout is how long a write waits for another program that holds the lock without committing.
	lockTimeout = 10 * time.Second
	// heldTimeout is how long a write waits for a handler's transaction.
	heldTimeout = time.Minute
	// slowThreshold is the duration after which a transaction is reported as slow.
	slowThreshold = 5 * time.Second
)

// lockBackoff is the interval between two attempts to lock the file.
var lockBackoff = backoff.Policy{First: time.Millisecond, Max: 20 * time.Millisecond}

var (
	errSlow = fmt.Errorf("a transaction has been running for %v: "+
		"the disk is slow, another program has locked the file, or a handler is keeping a transaction open", slowThreshold)
	errHeld = fmt.Errorf("a handler has kept its Delivery.Begin transaction open for %v", heldTimeout)
)

// A Tx is a transaction.
type Tx struct {
	tx      *sql.Tx
	file    *File
	stmts   map[string]*sql.Stmt
	tally   tally
	counted bool // tally includes what other programs have written

	isHeld bool // the transaction belongs to a handler, so it cannot be repeated
	// IsShared means that the transaction has the changes of several callers.
	IsShared bool

	disk    diskSpace
	logged  int64  // about the bytes that the changes write to the log
	squeeze int    // how often the change has failed on a full disk; see lastSqueeze
	warning string // what has been given up to make room
}

// A change is one caller's part of a transaction.
type change struct {
	do       func(*Tx) error
	canceled <-chan struct{} // closed when the caller's context ends
	taken    atomic.Bool     // set by the writer, or by a caller that gives up
	done     chan error
}

type queuedKey struct{}

// WhenQueued returns a context with which Commit calls queued before it waits. Later changes are then written after
// this one, so a caller can keep many changes in order while they share a transaction.
func WhenQueued(ctx context.Context, queued func()) context.Context {
	return context.WithValue(ctx, queuedKey{}, queued)
}

// Commit calls do in a transaction, and returns once the transaction is on disk. Changes that queue up
// while the disk is busy are batched into one transaction, so do may be called again if another change
// fails, or after room has been made on a full disk. If ctx ends before do is called, Commit writes nothing and returns the context's error.
func (f *File) Commit(ctx context.Context, do func(*Tx) error) error {
	c := &change{do: do, canceled: ctx.Done(), done: make(chan error, 1)}
	f.mu.Lock()
	if f.closed {
		f.mu.Unlock()
		return ErrClosed
	}
	f.queue = append(f.queue, c)
	first := len(f.queue) == 1
	f.mu.Unlock()
	if first {
		clock.Wake(f.wake)
	}
	if queued, ok := ctx.Value(queuedKey{}).(func()); ok {
		queued()
	}
	select {
	case err := <-c.done:
		return err
	case <-ctx.Done():
	}
	if c.taken.CompareAndSwap(false, true) {
		return fmt.Errorf("waiting for another transaction in %s: %w", f.path, ctx.Err())
	}
	return <-c.done // The write has started, so the caller must learn its result.
}

// CommitEach calls do for each item, in transactions of a few items. It returns how many are on disk.
func CommitEach[T any](ctx context.Context, f *File, items []T, do func(*Tx, T) error) (written int, err error) {
	for written < len(items) {
		var n int
		err := f.Commit(ctx, func(t *Tx) error {
			for n = 0; written+n < len(items) && (n == 0 || t.takesMore(n)); n++ {
				if err := do(t, items[written+n]); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return written, err
		}
		written += n
	}
	return written, nil
}

// run writes the changes until the file is closed.
func (f *File) run() {
	defer close(f.ended)
	for closed := false; !closed; {
		select {
		case <-f.wake:
		case <-f.ctx.Done():
		}
		f.mu.Lock()
		all := f.queue
		f.queue = nil
		closed = f.closed
		f.mu.Unlock()
		for batch := range slices.Chunk(all, maxBatch) {
			f.writeBatch(batch)
		}
		if len(all) > 1 {
			// Let their callers queue the next changes. They would otherwise split into two groups that take turns.
			runtime.Gosched()
		}
	}
}

func (f *File) writeBatch(batch []*change) {
	tx, err := f.begin(f.ctx)
	// Callers notice a cancellation in any order. Without the first condition, it could leave a gap among their changes.
	batch = slices.DeleteFunc(batch, func(c *change) bool { return clock.IsClosed(c.canceled) || !c.taken.CompareAndSwap(false, true) })
	usable := err == nil
	if usable {
		tx.IsShared = len(batch) > 1
		err = tx.finish(batch...)
	}
	hasFailed := err != nil
	for _, c := range batch {
		if usable && hasFailed {
			if len(batch) > 1 {
				err = errAlone
			}
			usable, err = f.retry(c, err)
		}
		f.report(err)
		c.done <- err
	}
}

// begin acquires the write connection and starts a transaction. On error, it releases the connection.
func (f *File) begin(ctx context.Context) (*Tx, error) {
	if err := f.takeTurn(ctx); err != nil {
		return nil, err
	}
	tx := &Tx{file: f, tally: f.tally, stmts: map[string]*sql.Stmt{}}
	err := f.whileBusy(ctx, func() (err error) {
		if err := f.checkTurn(); err != nil {
			return err
		}
		tx.tx, err = f.write.Begin()
		return err
	})
	if err != nil {
		f.releaseTurn()
		return nil, err
	}
	tx.disk = f.measure()
	return tx, nil
}

func (f *File) takeTurn(ctx context.Context) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	select {
	case f.turn <- struct{}{}:
		f.slow.Reset(slowThreshold)
		return nil
	default:
	}
	var late <-chan time.Time
	if isWriter := ctx == f.ctx; isWriter { // Time out, because a handler may be waiting for the writer indirectly.
		late = time.After(heldTimeout)
	}
	select {
	case f.turn <- struct{}{}:
		f.slow.Reset(slowThreshold)
		return nil
	case <-late:
		return errHeld
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (f *File) releaseTurn() {
	f.slow.Stop()
	<-f.turn
}

// whileBusy retries try while another program has the file locked. It fails only if the other programs
// commit nothing for lockTimeout.
func (f *File) whileBusy(ctx context.Context, try func() error) error {
	var commits int64
	moved := time.Now()
	for pause := lockBackoff.First; ; pause = lockBackoff.Next(pause) {
		err := try()
		if sqlitefile.Code(err) != sqlitefile.Busy {
			return err
		}
		before := commits
		_ = f.write.QueryRow("PRAGMA data_version").Scan(&commits) // An error counts as no progress.
		if commits != before {
			moved = time.Now()
		}
		if time.Since(moved) > lockTimeout {
			return fmt.Errorf("another program has locked the file for %v: %w", lockTimeout, err)
		}
		if clock.Sleep(ctx, pause) != nil {
			return context.Cause(ctx)
		}
	}
}

// finish applies and commits changes, and releases the write connection.
func (t *Tx) finish(changes ...*change) error {
	f := t.file
	err := t.write(changes)
	f.releaseTurn()
	if f.role == guest {
		f.notifyOwner()
	}
	if err != nil || t.warning == "" {
		return err
	}
	f.warnOnce(t.warning)
	return nil
}

// notifyOwner closes the log as a writer, which wakes a program that has the box open and does not poll. SQLite's own
// writes come before the commit is visible. Closing the database instead would release SQLite's locks.
func (f *File) notifyOwner() {
	if log, err := disk.OS.OpenFile(f.path+"-wal", os.O_WRONLY, 0); err == nil { // Without a log, the owner polls.
		_ = log.Close() // Nothing was written.
	}
}

func (f *File) warnOnce(message string, args ...any) {
	if _, isRepeated := f.warnings.LoadOrStore(message, true); !isRepeated {
		f.Log.Warn(message, args...)
	}
}

func (t *Tx) write(changes []*change) error {
	f := t.file
	isTroubled := f.troubled.Load()
	isTight := !t.disk.isRoomy(0) && !t.isHeld && t.squeeze == 0
	var before int64
	if isTroubled || isTight {
		before = t.changes()
	}
	err := t.limitLog()
	for _, c := range changes {
		if err == nil {
			err = c.do(t)
		}
	}
	if err == nil {
		if isTight { // Scattered rows log far more than their size. A change that may not fit is repeated with an empty log.
			t.logged = max(t.logged, (t.changes()-before)*pagesPerRow*f.pageBytes)
		}
		err = t.checkGrowth()
	}
	if err != nil {
		_ = t.tx.Rollback() // SQLite may have done that already.
		return err
	}
	endsTrouble := isTroubled && t.changes() > before
	if err := f.commit(t.tx); err != nil {
		return err
	}
	f.tally = t.tally
	if endsTrouble {
		f.endTrouble()
	}
	return nil
}

// commit commits a transaction of the write connection. With a rollback journal, it must wait for the
// readers.
func (f *File) commit(tx *sql.Tx) error {
	if f.hasLog {
		return tx.Commit()
	}
	// These pragmas do no I/O, and Commit reports a connection that is broken.
	_, _ = tx.Exec(fmt.Sprint("PRAGMA busy_timeout = ", lockTimeout.Milliseconds()))
	err := tx.Commit()
	_, _ = f.write.Exec("PRAGMA busy_timeout = 0")
	return err
}

// stmt returns a prepared statement for the write connection.
func (t *Tx) stmt(text string) *sql.Stmt {
	if t.stmts[text] == nil {
		t.stmts[text] = t.tx.Stmt(t.file.stmtCache[text])
	}
	return t.stmts[text]
}

// affected executes a statement, and returns the number of rows that it has changed.
func (t *Tx) affected(text string, args ...any) (int, error) {
	r, err := t.tx.Exec(text, args...)
	if err != nil {
		return 0, err
	}
	n, err := r.RowsAffected()
	return int(n), err
}

// A Held is a handler's transaction. It blocks all other writes.
type Held struct {
	tx     *Tx
	ctx    context.Context
	cancel func()
	once   sync.Once
}

// Hold starts a transaction for a handler. It is rolled back when ctx ends or the file is closed.
func (f *File) Hold(ctx context.Context) (*Held, error) {
	if d := f.measure(); !d.isRoomy(0) {
		// The handler's changes cannot be repeated, so make room first. It learns of a failure by itself.
		_ = f.Commit(ctx, func(t *Tx) error { return t.makeRoomForDelivery(int(d.reserve() / 8)) })
	}
	ctx, cancel := context.WithCancelCause(ctx)
	unlink := context.AfterFunc(f.ctx, func() { cancel(ErrClosed) })
	h := &Held{ctx: ctx, cancel: func() {
		unlink()
		cancel(nil)
	}}
	var err error
	h.tx, err = f.begin(ctx)
	if err != nil {
		if ctx.Err() == nil {
			f.watch(err)
		}
		h.cancel()
		return nil, err
	}
	h.tx.isHeld = true
	f.holds.Add(1)
	context.AfterFunc(ctx, func() {
		h.Rollback()
		f.holds.Add(-1)
	})
	return h, nil
}

// InHold reports whether a handler may have a transaction open.
func (f *File) InHold() bool { return f.holds.Load() > 0 }

// SQL returns the transaction for the handler's own statements.
func (h *Held) SQL() *sql.Tx { return h.tx.tx }

// Open reports whether the transaction is still open.
func (h *Held) Open() bool { return h.ctx.Err() == nil }

// Commit calls do, and commits the transaction. On error, nothing is written.
func (h *Held) Commit(do func(*Tx) error) error {
	err := errors.New("the transaction was rolled back when its context ended")
	h.once.Do(func() {
		err = h.tx.finish(&change{do: do})
		h.tx.file.report(err)
		if Full(err) {
			h.tx.file.emptyLog() // The next attempt may fit.
		}
	})
	h.cancel()
	return err
}

// Rollback rolls back the transaction, unless it has already ended.
func (h *Held) Rollback() {
	h.once.Do(func() {
		_ = h.tx.tx.Rollback() // Nothing is committed even if this fails.
		h.tx.file.releaseTurn()
	})
	h.cancel()
}
