package lease

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/lease/record"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/lease/internal/machine"
	"github.com/zyremesh/go-zyre/service"
)

// recordTimeout ends a request for the record that makes no progress. It includes the voter's flush.
const recordTimeout = 5 * time.Second

var (
	errFenced     = errtext.New("the lease was lost: another term has opened its record", ErrLost)
	errTermClosed = errtext.New("the lease's term has been closed", ErrLost)
)

// Update runs f once, as a transaction on the lease's record: a set of keys with JSON values, which the voters store.
// It is safe for concurrent use. Transactions run one at a time, so f should be quick, and must not call Update.
// Concurrent calls share a flush.
//
// If Update returns nil, what f has read was current, and its writes are flushed on a quorum of voters. Every later
// transaction sees them, in any term. If f returns an error, its writes are discarded, and Update returns that error
// once a quorum has confirmed what f has read.
//
// After any other error, disregard what f has read. If the error matches [service.ErrInDoubt], either all of the writes
// take effect or none, and the next successful Update shows which. Otherwise, they have no effect.
//
// Update waits for a quorum until ctx is done or the term ends. The error then matches ctx.Err() and names the voters
// that are missing, or it matches [ErrLost]. The first Update with a list of voters needs all of them. If a quorum
// of voters has lost its copies, Update waits until an operator restores the record, and logs an error.
func (t *Term) Update(ctx context.Context, f func(*Tx) error) error {
	if err := goroutine.CheckReentry(t.lease.candidate.mesh.Node()); err != nil {
		return err
	}
	w := t.openRecord()
	if w == nil || t.Context().Err() != nil {
		return t.lostError()
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := w.await(ctx, 0); err != nil {
		return err
	}
	select {
	case w.turn <- struct{}{}:
	case <-t.ctx.Done():
		return t.lostError()
	case <-ctx.Done():
		return ctx.Err()
	}
	n, hasWritten, refusal := w.run(f)
	err := w.await(ctx, n)
	if err != nil && hasWritten {
		return errtext.New("the transaction may still take effect: "+err.Error(), service.ErrInDoubt, err)
	}
	return cmp.Or(err, refusal)
}

// lostError returns why the term has ended.
func (t *Term) lostError() error {
	if cause := context.Cause(t.ctx); errors.Is(cause, ErrLost) {
		return cause
	}
	return errTermClosed
}

// A recordWriter drives the record.Holder of a term.
type recordWriter struct {
	term *Term
	turn chan struct{}  // is full while a transaction runs, which may then read the engine's content without mu
	work sync.WaitGroup // counts requests and alarm callbacks

	mu      sync.Mutex // guards the fields below
	engine  *record.Holder
	alarm   *clock.Alarm
	changed clock.Signal // see record.Effects.HasChanged
}

// openRecord returns the term's recordWriter, and starts it if necessary. It may return nil after the term.
func (t *Term) openRecord() *recordWriter {
	c := t.lease.candidate
	c.mu.Lock()
	defer c.mu.Unlock()
	if t.record != nil || t.ctx.Err() != nil {
		return t.record
	}
	node := c.mesh.Node()
	ballot := record.Ballot{Epoch: t.epoch, Nonce: virtual.Seed(node.Network(), "record "+c.name)}
	w := &recordWriter{term: t, turn: make(chan struct{}, 1), engine: record.NewHolder(ballot, node.ID(), c.voters)}
	w.alarm = clock.NewAlarm(w.tick, &w.work)
	t.record = w
	c.work.Go(func() {
		w.tick()
		<-t.ctx.Done()
		w.mu.Lock()
		w.alarm.Stop()
		w.mu.Unlock()
		w.work.Wait()
	})
	return w
}

func (w *recordWriter) tick() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.perform(w.engine.Tick(clock.MonoSinceBoot()))
}

// run runs a transaction, and then gives up the turn.
func (w *recordWriter) run(f func(*Tx) error) (n uint64, hasWritten bool, refusal error) {
	defer func() { <-w.turn }()
	lines, refusal := transact(&w.engine.Content, f)
	w.mu.Lock()
	defer w.mu.Unlock()
	n, fx := w.engine.Commit(clock.MonoSinceBoot(), lines)
	w.perform(fx)
	return n, len(lines) > 0, refusal
}

// await waits until the record is loaded, and the transactions up to number n are confirmed.
func (w *recordWriter) await(ctx context.Context, n uint64) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	for !w.engine.IsConfirmed(n) {
		changed := w.changed.Next()
		w.mu.Unlock()
		var err error
		select {
		case <-changed:
		case <-w.term.ctx.Done():
			err = w.term.lostError()
		case <-ctx.Done():
			err = ctx.Err()
		}
		w.mu.Lock()
		if err != nil && !w.engine.IsConfirmed(n) {
			return fmt.Errorf("lease %q: %w; its record was waiting for %s", w.term.lease.candidate.name, err, w.engine.Reason())
		}
	}
	return nil
}

// perform performs the engine's effects. The caller must hold mu.
func (w *recordWriter) perform(fx record.Effects) {
	if fx.HasChanged {
		w.changed.Broadcast()
	}
	if fx.IsFenced {
		w.term.end(errFenced)
	}
	if w.term.ctx.Err() != nil {
		return
	}
	for _, ask := range fx.Asks {
		w.work.Go(func() { w.ask(ask) })
	}
	for _, trouble := range fx.Troubles {
		w.work.Go(func() { w.report(trouble) }) // A logger may block.
	}
	if fx.IsLost {
		w.work.Go(func() {
			w.term.lease.log.Error("transactions wait, because "+record.LostText, "lease", w.term.lease.candidate.name)
		})
	}
	w.alarm.Set(clock.MonoSinceBoot(), w.engine.Next())
}

func (w *recordWriter) report(trouble record.Trouble) {
	log := w.term.lease.log.With("lease", w.term.lease.candidate.name, "voter", trouble.Voter)
	if trouble.Text == "" {
		log.Warn("a voter stores the lease's record again")
	} else {
		log.Warn("a voter does not store the lease's record", "error", trouble.Text)
	}
}

// ask sends a request, and passes its result to the engine.
func (w *recordWriter) ask(ask record.Ask) {
	response, err := w.call(ask)
	w.mu.Lock()
	defer w.mu.Unlock()
	if err != nil {
		w.perform(w.engine.Failed(clock.MonoSinceBoot(), ask.Voter, err.Error()))
	} else {
		w.perform(w.engine.Answered(clock.MonoSinceBoot(), ask.Voter, response))
	}
}

// call sends a request only to a member that may vote, and only during the term. A voter that has lost its disk has no
// fence, so an earlier term could refill it.
func (w *recordWriter) call(ask record.Ask) (response record.Change, err error) {
	c := w.term.lease.candidate
	if _, isConnected := c.groupsOf(ask.Voter); !isConnected {
		return response, errors.New("it is not connected")
	}
	key := c.guard.Key(ask.Voter)
	if err := cmp.Or(w.term.Context().Err(), c.guard.Check(key, access.Vote, c.name)); err != nil {
		return response, err
	}
	body := ask.Change.Append(make([]byte, 0, record.MaxHead+len(ask.Change.Lines)))
	answer, err := c.mesh.Call(w.term.ctx, voterEndpoint(c.name, string(ask.Verb)), body,
		service.To(ask.Voter), service.ToKey(key), service.NoWait(), service.Patience(recordTimeout))
	if err != nil {
		return response, err
	}
	c.mu.Lock()
	result := c.count(ask.Voter, key, machine.Result{Outcome: machine.Replied})
	c.mu.Unlock()
	if result.Outcome != machine.Replied {
		return response, errors.New(cmp.Or(result.Text, "its key has changed"))
	}
	return record.Parse(answer)
}
