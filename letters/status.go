package letters

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"time"

	"github.com/zyremesh/go-zyre/internal/disk/boxfile"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zyre"
)

// State says what became of a letter.
type State string

// States of letters.
const (
	Waiting  State = "waiting"  // it waits for its receiver
	Sent     State = "sent"     // it was sent, and is not acknowledged yet
	Done     State = "done"     // the receiver has acknowledged it
	Failed   State = "failed"   // the receiver has refused it
	Expired  State = "expired"  // its life ended before the receiver acknowledged it
	Canceled State = "canceled" // Cancel has stopped it
)

// Status is a letter in the box.
type Status struct {
	Key             string
	State           State
	Reason          string // why it waits or has failed, or what is unknown of it
	To              zyre.ID
	Service         string
	Posted, Expires time.Time
	Size            int
	Member          string // as in Letter
}

// Letters yields the letters posted in this box, the oldest first. A letter stays for 30 days
// after it was settled, without its content.
func (b *Box) Letters(ctx context.Context) iter.Seq2[Status, error] {
	return func(yield func(Status, error) bool) {
		if err := b.usable(ctx, forReading); err != nil {
			yield(Status{}, err)
			return
		}
		for s, err := range b.file.List() {
			if err := cmp.Or(b.explain(err), ctx.Err()); err != nil {
				yield(Status{}, err)
				return
			}
			status := Status{
				Key:     s.Key,
				State:   State(s.State),
				Reason:  s.Why(),
				To:      s.To,
				Member:  s.Member,
				Service: s.Service,
				Posted:  time.UnixMilli(s.Posted),
				Expires: time.UnixMilli(s.Expires),
				Size:    s.Size,
			}
			if !yield(status, nil) {
				return
			}
		}
	}
}

// Answer waits until a letter is settled, and returns what its receiver answered. It works
// after a restart too. An error says why there is no answer: a *service.Failure if the
// receiver has refused the letter, ErrExpired or ErrCanceled.
func (b *Box) Answer(ctx context.Context, key string) ([]byte, error) {
	if err := b.usable(ctx, forReading); err != nil {
		return nil, err
	}
	for {
		settled := b.watch(key)
		state, reason, answer, err := b.file.Outcome(key)
		if err != nil || !boxfile.Waits(state) {
			b.mu.Lock()
			b.answered(key)
			b.mu.Unlock()
			return answer, cmp.Or(b.explain(err), outcome(State(state), reason))
		}
		if err := b.usable(ctx, forWriting); err != nil {
			return nil, err
		}
		select {
		case <-settled:
		case <-b.ctx.Done():
			return nil, zyre.ErrClosed
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// watch returns a channel that is closed when a letter may be settled.
func (b *Box) watch(key string) <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.answers[key] == nil {
		b.answers[key] = make(chan struct{})
	}
	return b.answers[key]
}

// answered wakes the calls that wait for an answer. The caller must hold mu.
func (b *Box) answered(key string) {
	if ch := b.answers[key]; ch != nil {
		close(ch)
		delete(b.answers, key)
	}
}

func outcome(state State, reason string) error {
	switch state {
	case Failed:
		return boxfile.Refusal(reason)
	case Expired:
		return fmt.Errorf("%w: %s", ErrExpired, reason)
	case Canceled:
		return fmt.Errorf("%w: %s", ErrCanceled, reason)
	}
	return nil
}

// Cancel stops sending a letter. It returns ErrSettled if that is too late. A letter that
// was sent before may have been handled.
func (b *Box) Cancel(ctx context.Context, key string) error {
	if err := b.usable(ctx, forWriting); err != nil {
		return err
	}
	l, err := b.file.Cancel(ctx, key, b.wall().UnixMilli())
	if err == nil {
		b.do(func(mono.Time) { b.ended(l) })
	}
	return b.explain(err)
}
