package talk

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// maxWaiting bounds the whispers of one seat that wait.
	maxWaiting = 1000
	// transientLifetime is how long a whisper waits for a chat that has a new ID in its next run.
	transientLifetime = time.Hour
	// retryDelay is the pause after a call that has failed.
	retryDelay = time.Second
)

var errGone = errors.New("the receiver has left for good")

// An outbox has the whispers that wait. A letter carries each of them. Without a box, or if its disk is
// full, a call is repeated for as long as the chat runs.
type outbox struct {
	waiting  map[*entry]context.CancelCauseFunc
	lastCall map[zyre.ID]chan struct{} // closed when the last whisper without a letter is settled
	settled  chan struct{}             // closed and replaced whenever a whisper is settled
}

func newOutbox() outbox {
	return outbox{waiting: map[*entry]context.CancelCauseFunc{}, lastCall: map[zyre.ID]chan struct{}{}, settled: make(chan struct{})}
}

// cancelFor ends the whispers for a node.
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

// openBox lets whispers wait on disk, if it can. It replaces a damaged box, whose whispers are sent again
// from the history.
func (c *Chat) openBox() {
	if c.state == nil {
		return
	}
	path := filepath.Join(c.state.dir, boxFile)
	options := letters.Options{Logger: slog.New(slog.DiscardHandler)}
	box, err := letters.Open(c.mesh, path, options)
	isDamaged := err != nil && c.state.hasFreeSpace() && os.Rename(path, path+".damaged") == nil
	if isDamaged {
		os.Remove(path + "-wal")
		box, err = letters.Open(c.mesh, path, options)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if isDamaged {
		c.notice("%s could not be read, and is kept as %s.damaged.", path, boxFile)
	}
	if err != nil {
		c.notice("Whispers that wait cannot be stored: %v.", err)
	}
	c.box = box
}

// postWhisper sends a whisper to another chat.
func (c *Chat) postWhisper(ctx context.Context, e *entry, isLasting bool) error {
	c.mu.Lock()
	waiting := c.outbox.count(func(other *entry) bool { return other.From == e.From })
	c.mu.Unlock()
	if waiting >= maxWaiting {
		return fmt.Errorf("%d of your whispers wait: send more when they have arrived", waiting)
	}
	life := transientLifetime
	if isLasting {
		life = retention
	}
	var postErr error
	if c.box != nil {
		letter := letters.Letter{To: e.To.Node, Member: e.Receiver.Member, Service: c.serviceName, Body: encode(e.record)}
		if !isLasting {
			letter.Expires = c.now().Add(life)
		}
		e.Letter, postErr = c.box.Post(ctx, letter)
	}
	e.State = Waiting
	c.mu.Lock()
	defer c.mu.Unlock()
	if postErr != nil {
		c.noticeOnce("box", "A whisper cannot be stored: %v. It is sent all the same, but may be lost if you quit while it waits.", postErr)
	}
	c.addWhisper(e)
	c.trackWhisper(e, life)
	return nil
}

// resumeWhispers follows the whispers that an earlier run has left waiting. The caller must hold mu.
func (c *Chat) resumeWhispers() {
	for _, e := range c.room(Whispers).entries {
		if e.State == Waiting {
			c.trackWhisper(e, min(retention, retention-c.now().Sub(time.UnixMilli(e.LocalTime))))
		}
	}
}

// trackWhisper waits in the background until a whisper is settled. The caller must hold mu.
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
		defer c.mu.Unlock()
		if c.outbox.lastCall[e.To.Node] == done {
			delete(c.outbox.lastCall, e.To.Node)
		}
		c.finishWhisper(e, State(answer), err)
	})
}

// finishWhisper records the end of the wait for a whisper. The caller must hold mu.
func (c *Chat) finishWhisper(e *entry, answer State, err error) {
	switch {
	case err != nil && c.ctx.Err() != nil:
		return // it waits for the next run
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

// awaitLetter returns the answer to a letter. The error is letters.ErrUnknown if no letter is under way.
func (c *Chat) awaitLetter(ctx context.Context, key string) ([]byte, error) {
	if c.box == nil || key == "" {
		return nil, letters.ErrUnknown
	}
	answer, err := c.box.Answer(ctx, key)
	var refusal *service.Failure
	switch {
	case err == nil, errors.Is(err, letters.ErrExpired), errors.As(err, &refusal):
		return answer, err
	case errors.Is(context.Cause(ctx), errGone):
		if errors.Is(c.box.Cancel(c.ctx, key), letters.ErrSettled) {
			return c.box.Answer(c.ctx, key)
		}
		return nil, errGone
	}
	return nil, letters.ErrUnknown // the box has failed; the receiver recognizes a repeated whisper
}

// callUntilAnswered sends a whisper without a letter, once the one before it is settled.
func (c *Chat) callUntilAnswered(ctx context.Context, e *entry, before <-chan struct{}, life time.Duration) ([]byte, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, life, errors.New("the receiver has not come back"))
	defer cancel()
	if before != nil {
		select {
		case <-before:
		case <-ctx.Done():
		}
	}
	isHere := func() bool {
		p, ok := c.node.Peer(e.To.Node)
		proved, _ := c.node.Identity(e.To.Node)
		return ok && c.isChat(p.Headers) && (e.Receiver.Member == "" || proved.Name == e.Receiver.Member)
	}
	for ctx.Err() == nil && c.node.WaitFor(ctx, isHere) == nil {
		// One call goes to one session. So the key that isHere has checked is that of the receiver.
		answer, err := c.mesh.Call(ctx, c.serviceName, encode(e.record), service.To(e.To.Node), service.NoWait(), service.Patience(idleTimeout))
		var refusal *service.Failure
		if err == nil || errors.As(err, &refusal) && !errors.Is(err, service.ErrInDoubt) {
			return answer, err
		}
		c.pause(retryDelay)
	}
	if ctx.Err() == nil {
		return nil, zyre.ErrClosed
	}
	return nil, context.Cause(ctx)
}

// AwaitWhispers waits until the host's whispers to people who are here are settled, or until ctx ends.
// It returns how many still wait.
func (c *Chat) AwaitWhispers(ctx context.Context) int {
	for {
		c.mu.Lock()
		waiting := c.outbox.count(c.host.wrote)
		underWay := c.outbox.count(func(e *entry) bool {
			_, isHere := c.node.Peer(e.To.Node)
			return isHere && c.host.wrote(e)
		})
		settled := c.outbox.settled
		c.mu.Unlock()
		if underWay == 0 || ctx.Err() != nil || c.ctx.Err() != nil {
			return waiting
		}
		select {
		case <-settled:
		case <-time.After(retryDelay): // the receiver may have left
		case <-ctx.Done():
		}
	}
}
