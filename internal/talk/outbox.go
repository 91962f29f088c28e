package talk

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/disk/boxfile"
	"github.com/zyremesh/go-zyre/internal/talk/model"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// retryDelay is the delay before a failed call is retried.
const retryDelay = time.Second

var errGone = errors.New("the receiver has left permanently")

// An outbox tracks undelivered whispers. Normally each one is carried by a letter, which survives
// restarts. If there is no letter box or its disk is full, a plain call is retried while the chat runs.
type outbox struct {
	waiting  map[*entry]context.CancelCauseFunc
	lastCall map[zyre.ID]chan struct{} // closed when the latest whisper to that node is settled; keeps calls in order
	settled  chan struct{}             // closed and replaced whenever a whisper is settled
}

func newOutbox() outbox {
	return outbox{waiting: map[*entry]context.CancelCauseFunc{}, lastCall: map[zyre.ID]chan struct{}{}, settled: make(chan struct{})}
}

// cancelFor fails all whispers to a node.
func (o *outbox) cancelFor(id zyre.ID) {
	for e, cancel := range o.waiting {
		if e.To.Node == id {
			cancel(errGone)
		}
	}
}

// count returns how many of the whispers match.
func (o *outbox) count(matches func(*entry) bool) (n int) {
	for e := range o.waiting {
		if matches(e) {
			n++
		}
	}
	return n
}

// openBox opens the letter box, if the chat has a state directory. Whispers that the box has lost are sent
// again from the history.
func (c *Chat) openBox() error {
	if c.state == nil {
		return nil
	}
	path := filepath.Join(c.state.dir, boxFile)
	options := letters.Options{Logger: slog.New(slog.DiscardHandler)}
	wasDamaged := boxfile.Reclaim(path) != ""
	box, err := letters.Open(c.mesh, path, options)
	c.mu.Lock()
	defer c.mu.Unlock()
	if wasDamaged {
		c.notice("%s was damaged, and is kept as %s%s*. Undelivered whispers are still sent.", path, boxFile, disk.AsideSuffix)
	}
	if err != nil {
		c.notice("Cannot store undelivered whispers: %v.", err)
	}
	c.box = box
	return err
}

// postWhisper queues a whisper to another chat. isPersistent means that the receiver keeps its ID across
// restarts.
func (c *Chat) postWhisper(ctx context.Context, e *entry, isPersistent bool) error {
	if err := c.checkOutbox(e.From, e.Receiver, 1); err != nil {
		return err
	}
	life := c.history.DeliveryLifetime(isPersistent)
	c.postLetter(ctx, e, life)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.addWhisper(e)
	c.trackWhisper(e, life)
	return nil
}

// postLetter marks a new entry as waiting, and stores a letter for it if the chat has a box.
func (c *Chat) postLetter(ctx context.Context, e *entry, life time.Duration) {
	e.State = Waiting
	if c.box == nil {
		return
	}
	letter := letters.Letter{To: e.To.Node, Member: e.Receiver.Member, Service: c.serviceName, Body: c.envelopeOf(e)}
	if life < c.history.DeliveryLifetime(true) {
		letter.Expires = c.now().Add(life)
	}
	var err error
	e.Letter, err = c.box.Post(ctx, letter)
	if err != nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.noticeOnce("box", "Cannot store a whisper: %v. It is sent anyway, but may be lost if you quit before it is delivered.", err)
	}
}

// resumeWhispers tracks the whispers that an earlier run left undelivered. The caller must hold mu.
func (c *Chat) resumeWhispers() {
	for _, e := range c.room(Whispers).Entries() {
		if e.State == Waiting {
			c.trackWhisper(e, c.history.RemainingDelivery(e))
		}
	}
}

// trackWhisper waits in the background until a whisper is delivered or fails. The caller must hold mu.
func (c *Chat) trackWhisper(e *entry, life time.Duration) {
	if c.ctx.Err() != nil {
		return
	}
	ctx, cancel := context.WithCancelCause(c.ctx)
	c.outbox.waiting[e] = cancel
	before := c.outbox.lastCall[e.To.Node]
	done := make(chan struct{})
	c.outbox.lastCall[e.To.Node] = done
	c.running.Go(func() {
		defer close(done)
		defer cancel(nil)
		answer, err := c.awaitLetter(ctx, e.Letter)
		if errors.Is(err, letters.ErrUnknown) {
			answer, err = c.callUntilAnswered(ctx, e, before, life)
		}
		c.mu.Lock()
		c.finishWhisper(e, State(answer), err)
		c.mu.Unlock()
		wasStopped := errors.Is(err, errCanceled) || errors.Is(err, errWithdrawn)
		if before != nil && wasStopped {
			<-before // the next whisper must not overtake the previous one
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.outbox.lastCall[e.To.Node] == done {
			delete(c.outbox.lastCall, e.To.Node)
		}
	})
}

// finishWhisper records the outcome of a whisper. The caller must hold mu.
func (c *Chat) finishWhisper(e *entry, answer State, err error) {
	switch {
	case err != nil && c.ctx.Err() != nil:
		return // the chat is closing; the next run resumes the whisper
	case errors.Is(err, errCanceled): // Delete removes the entry
	case err != nil:
		c.settle(e, Failed, err.Error())
	case answer == Held:
		c.settle(e, Held, "")
	default:
		c.settle(e, Delivered, "")
	}
	delete(c.outbox.waiting, e)
	close(c.outbox.settled)
	c.outbox.settled = make(chan struct{})
}

// awaitLetter returns the answer to a letter. It returns letters.ErrUnknown if the box is not delivering
// that letter, so that the caller falls back to a call.
func (c *Chat) awaitLetter(ctx context.Context, key string) ([]byte, error) {
	if c.box == nil || key == "" {
		return nil, letters.ErrUnknown
	}
	answer, err := c.box.Answer(ctx, key)
	var refusal *service.Failure
	switch cause := context.Cause(ctx); {
	case err == nil, errors.Is(err, letters.ErrExpired), errors.As(err, &refusal):
		return answer, err
	case errors.Is(cause, errGone), errors.Is(cause, errWithdrawn):
		if errors.Is(c.box.Cancel(c.ctx, key), letters.ErrSettled) {
			return c.box.Answer(c.ctx, key)
		}
		return nil, cause
	}
	return nil, letters.ErrUnknown // the box has failed; the receiver recognizes a repeated whisper
}

// callUntilAnswered delivers a whisper without a letter. It first waits for before, so that whispers
// arrive in order.
func (c *Chat) callUntilAnswered(ctx context.Context, e *entry, before <-chan struct{}, life time.Duration) ([]byte, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, life, errors.New("the receiver did not reconnect in time"))
	defer cancel()
	if before != nil {
		select {
		case <-before:
		case <-ctx.Done():
		}
	}
	isHere := func() bool {
		p, ok := c.node.Peer(e.To.Node)
		identity, _ := c.node.Identity(e.To.Node)
		hasRightKey := e.Receiver.Member == "" || identity.Name == e.Receiver.Member
		if to, isParty := model.FindParticipant(e.With, e.To); isParty {
			hasRightKey = identity.Key == to.Key
		}
		return ok && c.isChat(p.Headers) && hasRightKey
	}
	for ctx.Err() == nil && c.node.WaitFor(ctx, isHere) == nil {
		if p, ok := c.node.Peer(e.To.Node); ok && e.IsDeletion() && !hasFlag(p.Headers, flagDelete) {
			return nil, errors.ErrUnsupported
		}
		// NoWait keeps the call from waiting for a later session, whose key isHere has not checked.
		answer, err := c.mesh.Call(ctx, c.serviceName, c.envelopeOf(e), service.To(e.To.Node), service.NoWait(), service.Patience(idleTimeout))
		if err == nil || isRefusal(err) {
			return answer, err
		}
		c.pause(retryDelay)
	}
	if ctx.Err() == nil {
		return nil, zyre.ErrClosed
	}
	return nil, context.Cause(ctx)
}

// AwaitWhispers waits until the host's whispers to online people are settled, or until ctx ends. It
// returns the number of the host's whispers that are still undelivered.
func (c *Chat) AwaitWhispers(ctx context.Context) int { return c.awaitWhispers(ctx, 0) }

// AwaitOutbox waits until the host's whispers to online people leave room for more, or until ctx ends.
func (c *Chat) AwaitOutbox(ctx context.Context) { c.awaitWhispers(ctx, maxWaiting/10) }

// awaitWhispers is like AwaitWhispers, but returns once at most that many are on their way.
func (c *Chat) awaitWhispers(ctx context.Context, most int) int {
	for {
		c.mu.Lock()
		waiting := c.outbox.count(func(e *entry) bool { return c.host.wrote(e) && !e.IsDeletion() })
		inFlight := c.outbox.count(func(e *entry) bool {
			_, isHere := c.node.Peer(e.To.Node)
			return isHere && c.host.wrote(e)
		})
		settled := c.outbox.settled
		c.mu.Unlock()
		if inFlight <= most || ctx.Err() != nil || c.ctx.Err() != nil {
			return waiting
		}
		select {
		case <-settled:
		case <-time.After(retryDelay): // the receiver may have left
		case <-ctx.Done():
		}
	}
}
