package boxfile

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/clock/alarm"
	"github.com/zyremesh/go-zyre/internal/disk/sqlitefile"
)

const (
	// maxBatch bounds the changes that share a transaction.
	maxBatch = 512
	// lockPatience is how long a write waits for another program that commits nothing.
	lockPatience = 10 * time.Second
	// heldPatience is how long a write waits for one transaction of a handler.
	heldPatience = time.Minute
	// slowTime is the length of a transaction that is reported.
	slowTime = 5 * time.Second
	// lockPoll is the longest time between two attempts to get the lock of the file.
	lockPoll = 20 * time.Millisecond
)

var (
	errSlow = fmt.Errorf("a transaction has taken %v: "+
		"the disk is slow, another program locks the file, or a handler is slow after Begin", slowTime)
	errHeld = fmt.Errorf("a handler has kept the transaction of Delivery.Begin for %v", heldPatience)
)

// A Tx is a transaction.
type Tx struct {
	tx      *sql.Tx
	file    *File
	stmts   map[string]*sql.Stmt
	tally   tally
	counted bool // tally includes what other programs have written
}

// A change is a part of a transaction.
type change struct {
	do    func(*Tx) error
	taken atomic.Bool // set by the writer, or by a caller that gives up
	done  chan error
}

// Commit calls do in a transaction, and returns when that is on disk. Changes that gather while
// the disk is busy share a transaction, so do may be called again if another change fails.
// If ctx ends before do is called, Commit returns its error, and nothing is written.
func (f *File) Commit(ctx context.Context, do func(*Tx) error) error {
	c := &change{do: do, done: make(chan error, 1)}
	f.mu.Lock()
	if f.closed {
		f.mu.Unlock()
		return ErrClosed
	}
	f.queue = append(f.queue, c)
	first := len(f.queue) == 1
	f.mu.Unlock()
	if first {
		alarm.Wake(f.wake)
	}
	select {
	case err := <-c.done:
		return err
	case <-ctx.Done():
	}
	if c.taken.CompareAndSwap(false, true) {
		return fmt.Errorf("waiting for another transaction in %s: %w", f.path, ctx.Err())
	}
	return <-c.done // The caller has to know what is on disk.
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
	}
}

func (f *File) writeBatch(batch []*change) {
	tx, err := f.begin(f.ctx)
	batch = slices.DeleteFunc(batch, func(c *change) bool { return !c.taken.CompareAndSwap(false, true) })
	oneMayBeBad := false
	if err == nil {
		err = tx.finish(batch...)
		oneMayBeBad = err != nil && len(batch) > 1
	}
	for i, c := range batch {
		if oneMayBeBad {
			tx, err = f.begin(f.ctx)
			oneMayBeBad = err == nil
		}
		if oneMayBeBad {
			err = tx.finish(batch[i])
		}
		if !errors.Is(err, ErrClosed) {
			f.watch(err)
		}
		c.done <- err
	}
}

// begin takes the turn and starts a transaction. After an error, the caller has neither.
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
		f.giveTurn()
		return nil, err
	}
	return tx, nil
}

func (f *File) takeTurn(ctx context.Context) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	select {
	case f.turn <- struct{}{}:
		f.slow.Reset(slowTime)
		return nil
	default:
	}
	var late <-chan time.Time
	if isWriter := ctx == f.ctx; isWriter { // A handler may wait for the writer in a way that nothing shows.
		late = time.After(heldPatience)
	}
	select {
	case f.turn <- struct{}{}:
		f.slow.Reset(slowTime)
		return nil
	case <-late:
		return errHeld
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (f *File) giveTurn() {
	f.slow.Stop()
	<-f.turn
}

// whileBusy repeats try while another program locks the file. It gives up only if the other
// programs commit nothing for lockPatience.
func (f *File) whileBusy(ctx context.Context, try func() error) error {
	var commits int64
	moved := time.Now()
	for pause := time.Millisecond; ; pause = min(2*pause, lockPoll) {
		err := try()
		if sqlitefile.Code(err) != sqlitefile.Busy {
			return err
		}
		before := commits
		_ = f.write.QueryRow("PRAGMA data_version").Scan(&commits) // A failure shows no progress.
		if commits != before {
			moved = time.Now()
		}
		if time.Since(moved) > lockPatience {
			return fmt.Errorf("another program has locked the file for %v: %w", lockPatience, err)
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// finish makes changes, commits them, and gives up the turn.
func (t *Tx) finish(changes ...*change) error {
	defer t.file.giveTurn()
	for _, c := range changes {
		if err := c.do(t); err != nil {
			_ = t.tx.Rollback() // SQLite may have done that already.
			return err
		}
	}
	if err := t.tx.Commit(); err != nil {
		return err
	}
	t.file.tally = t.tally
	return nil
}

// stmt returns a prepared statement of the writing connection.
func (t *Tx) stmt(text string) *sql.Stmt {
	if t.stmts[text] == nil {
		t.stmts[text] = t.tx.Stmt(t.file.hot[text])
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

// A Held is the transaction of a handler. All other writes wait for its end.
type Held struct {
	tx     *Tx
	ctx    context.Context
	cancel func()
	once   sync.Once
}

// Hold starts a transaction for a handler. It is rolled back when ctx ends or the file is closed.
func (f *File) Hold(ctx context.Context) (*Held, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	unlink := context.AfterFunc(f.ctx, func() { cancel(ErrClosed) })
	h := &Held{ctx: ctx, cancel: func() {
		unlink()
		cancel(nil)
	}}
	var err error
	if h.tx, err = f.begin(ctx); err != nil {
		if ctx.Err() == nil {
			f.watch(err)
		}
		h.cancel()
		return nil, err
	}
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

// Open reports whether the transaction has not ended.
func (h *Held) Open() bool { return h.ctx.Err() == nil }

// Commit calls do, and commits the transaction. After an error, none of it is on disk.
func (h *Held) Commit(do func(*Tx) error) error {
	err := errors.New("the transaction was rolled back when its context ended")
	h.once.Do(func() {
		err = h.tx.finish(&change{do: do})
		h.tx.file.watch(err)
	})
	h.cancel()
	return err
}

// Rollback undoes the transaction, unless it has ended.
func (h *Held) Rollback() {
	h.once.Do(func() {
		_ = h.tx.tx.Rollback() // Nothing of it counts in any case.
		h.tx.file.giveTurn()
	})
	h.cancel()
}
