package lease

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/clock/bootclock"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/internal/text/errtext"
	"github.com/zyremesh/go-zyre/zyre"
)

// ErrLost is the cause of the end of a term that a majority of the voters did not renew. If
// the rules of a roster end a term, the cause matches ErrLost and roster.ErrDenied. If the Mesh or its
// node is closed during a term, it matches ErrLost and zyre.ErrClosed.
var ErrLost = errors.New("the lease was lost: no majority of its voters has answered in time")

var errDetached = errtext.New("the lease was lost: its Mesh or node was closed", ErrLost, zyre.ErrClosed)

// Term is the time in which this node holds the lease.
type Term struct {
	lease *Lease
	epoch uint64
	ctx   context.Context
	end   context.CancelCauseFunc
	keeps sync.WaitGroup // counts the requests that renew the term
	frees sync.WaitGroup // counts the requests that give the lease back
	until mono.Time      // set when the term is closed; guarded by the candidate's mu
}

func newTerm(l *Lease, epoch uint64) *Term {
	t := &Term{lease: l, epoch: epoch}
	t.ctx, t.end = context.WithCancelCause(context.Background())
	return t
}

// Epoch returns the number of the term. It is greater than that of every term before.
func (t *Term) Epoch() uint64 { return t.epoch }

// Until returns when, by Clock, everything that belongs to the term must have stopped. It
// moves each time that the term is renewed.
func (t *Term) Until() time.Duration {
	c := t.lease.candidate
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.term == t {
		return time.Duration(c.engine.Until())
	}
	return time.Duration(t.until)
}

// Context returns a context that ends with the term: nearly a second before another node
// can hold the lease or, if the computer slept, as soon as it wakes. It has no deadline,
// since the term is renewed each second.
func (t *Term) Context() context.Context { return termContext{t.ctx, t} }

// termContext notices the end of a term even if no goroutine has run since.
type termContext struct {
	context.Context
	term *Term
}

func (ctx termContext) Err() error {
	if err := ctx.Context.Err(); err != nil {
		return err
	}
	c := ctx.term.lease.candidate
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.term == ctx.term {
		c.applyRules()
		c.perform(c.engine.Tick(bootclock.Mono()), nil)
	}
	return ctx.Context.Err()
}

// Close gives the lease back, so that another node can have it at once. Stop the work
// first: Close only ends its context. Call it after a lost term too. It may be called again.
//
// Close waits for the voters, for at most 1.8 s. If ctx ends first, it returns the error of
// ctx, and the term is closed all the same.
func (t *Term) Close(ctx context.Context) error {
	c := t.lease.candidate
	c.mu.Lock()
	if c.term == t {
		c.release()
	}
	c.mu.Unlock()
	return await(ctx, &t.frees)
}
