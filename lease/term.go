package lease

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/zyre"
)

// ErrLost means that a term ended because a quorum did not renew it. To check for it, call
// [context.Cause] on the term's context. If the roster's rules end the term, the cause matches both
// ErrLost and roster.ErrDenied. If the Mesh or its node is closed during the term, it matches both
// ErrLost and zyre.ErrClosed.
var ErrLost = errors.New("the lease was lost: a quorum of its voters did not answer in time")

var errDetached = errtext.New("the lease was lost: its Mesh or node was closed", ErrLost, zyre.ErrClosed)

// Term is a period during which this node holds the lease.
type Term struct {
	lease *Lease
	epoch uint64
	ctx   context.Context
	end   context.CancelCauseFunc
	keeps sync.WaitGroup // counts the renewal requests
	frees sync.WaitGroup // counts the release requests
	until mono.Time      // set when the term is closed; guarded by the candidate's mu

	record *recordWriter // nil before the first Update; guarded by the candidate's mu
}

func newTerm(l *Lease, epoch uint64) *Term {
	t := &Term{lease: l, epoch: epoch}
	t.ctx, t.end = context.WithCancelCause(context.Background())
	return t
}

// Epoch returns the term's fencing token, which is greater than that of every earlier term, as long as no voter has
// lost its file.
func (t *Term) Epoch() uint64 { return t.epoch }

// Until returns the time, as measured by [Clock], by which all work of the term must have stopped. Each
// renewal extends it.
func (t *Term) Until() time.Duration {
	c := t.lease.candidate
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.term == t {
		return time.Duration(c.engine.Until())
	}
	return time.Duration(t.until)
}

// Context returns a context that is canceled when the term ends. If the term is not renewed, the
// context is canceled almost a second before another node can acquire the lease. If the host is
// suspended at that time, the context is canceled as soon as the host resumes. The context has no
// deadline, because the term is renewed every second.
func (t *Term) Context() context.Context { return termContext{t.ctx, t} }

// termContext checks the term's deadline in Err, so that it detects expiry even if the timer has not run
// yet.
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
		c.perform(c.engine.Tick(clock.MonoSinceBoot()), nil)
	}
	return ctx.Context.Err()
}

// Close releases the lease, so that another node can acquire it immediately. Stop the work first: Close
// cancels the term's context, but does not wait for the work. Call Close even if the term was lost. It
// may be called more than once.
//
// Close waits up to 1.8 s for the voters. If ctx is done first, it returns ctx.Err(), but the term is
// still closed.
func (t *Term) Close(ctx context.Context) error {
	if err := goroutine.CheckReentry(t.lease.candidate.mesh.Node()); err != nil {
		return err
	}
	c := t.lease.candidate
	c.mu.Lock()
	if c.term == t {
		c.release()
	}
	c.mu.Unlock()
	return await(ctx, &t.frees)
}
