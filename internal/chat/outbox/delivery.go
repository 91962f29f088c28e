package outbox

import (
	"context"
	"errors"

	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// A Delivery is the attempt of this run to deliver one entry.
type Delivery struct {
	outbox *Outbox
	entry  *history.Entry
	parent context.Context
	ctx    context.Context
	cancel context.CancelCauseFunc
	before <-chan struct{} // done of the previous delivery to the same node, or nil
	done   chan struct{}
}

// Begin adds an entry to the outbox. The caller must call End, after Settle unless ctx has ended.
func (o *Outbox) Begin(ctx context.Context, e *history.Entry) *Delivery {
	d := &Delivery{outbox: o, entry: e, parent: ctx, before: o.lastCall[laneOf(e)], done: make(chan struct{})}
	d.ctx, d.cancel = context.WithCancelCause(ctx)
	o.waiting[e] = d.cancel
	o.lastCall[laneOf(e)] = d.done
	return d
}

// Context returns a context that ends when the delivery is canceled, with that cause. It needs no lock.
func (d *Delivery) Context() context.Context { return d.ctx }

// AwaitLetter returns the answer to the letter of the whisper. It returns letters.ErrUnknown if the box is not delivering
// that letter, so that the caller falls back to a call. It needs no lock.
func (d *Delivery) AwaitLetter() ([]byte, error) {
	box := d.outbox.box
	key := d.entry.Letter
	if box == nil || key == "" {
		return nil, letters.ErrUnknown
	}
	answer, err := box.Answer(d.ctx, key)
	switch cause := context.Cause(d.ctx); {
	case err == nil, errors.Is(err, letters.ErrExpired), errors.As(err, new(*service.Failure)):
		return answer, err
	case errors.Is(cause, ErrGone), errors.Is(cause, ErrWithdrawn):
		if errors.Is(box.Cancel(d.parent, key), letters.ErrSettled) {
			return box.Answer(d.parent, key)
		}
		return nil, cause
	}
	return nil, letters.ErrUnknown // the box has failed; the receiver recognizes a repeated whisper
}

// AwaitTurn waits until the previous delivery to the same node has ended, or until ctx ends. The caller must not
// hold the lock.
func (d *Delivery) AwaitTurn(ctx context.Context) {
	if d.before == nil {
		return
	}
	select {
	case <-d.before:
	case <-ctx.Done():
	}
}

// End gives the next delivery to the same node its turn.
func (d *Delivery) End() {
	if to := laneOf(d.entry); d.outbox.lastCall[to] == d.done {
		delete(d.outbox.lastCall, to)
	}
	d.cancel(nil)
	close(d.done)
}

// A lane orders the whispers to one key, so that those for an absent key do not block another that uses its ID.
type lane struct {
	node   zyre.ID
	keyTag string
}

func laneOf(e *history.Entry) lane { return lane{e.To.Node, e.Receiver.KeyTag} }
