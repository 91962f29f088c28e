package letters

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"iter"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/letters/internal/box"
	"github.com/zyremesh/go-zyre/zyre"
)

// State is the delivery state of a letter.
type State string

// The states of a letter. All but Waiting and Sent are final: the letter is then settled.
const (
	Waiting  State = "waiting"  // waiting for its receiver
	Sent     State = "sent"     // sent, but not yet acknowledged
	Done     State = "done"     // acknowledged by the receiver
	Failed   State = "failed"   // rejected by the receiver, or it no longer knows the outcome; see Status.Reason
	Expired  State = "expired"  // expired before it was acknowledged
	Canceled State = "canceled" // stopped by Cancel
)

// Status describes a letter that was posted to the box.
type Status struct {
	Key             string    // the key that Post or Add returned
	State           State     // the delivery state
	Reason          string    // why the letter is pending or has failed, or why its outcome is uncertain
	To              zyre.ID   // the receiver; see Letter.To
	Service         string    // the service that receives the letter
	Posted, Expires time.Time // when the letter was posted, and when it expires
	Size            int       // size of the body in bytes
	Member          string    // see Letter.Member
}

// Letters iterates over the letters posted to this box, oldest first. A letter that has reached a
// final [State] remains listed for at least 30 days, unless the disk is nearly full, but its body is discarded.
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

// Answer waits until the letter with the given key reaches a final [State], and returns the receiver's
// response. It also works after a restart. If there is no response, the error is [ErrExpired],
// [ErrCanceled], or a *service.Failure if the receiver rejected the letter. The caller owns the response.
// The error matches [ErrUnknown] if the outcome is no longer known. If it is the receiver that has
// forgotten it, the error is also a *service.Failure with code 410.
func (b *Box) Answer(ctx context.Context, key string) ([]byte, error) {
	if err := b.usable(ctx, forReading); err != nil {
		return nil, err
	}
	for {
		w := b.watch(key)
		state, reason, answer, err := b.file.Outcome(key)
		if err != nil || !boxfile.Waits(state) {
			b.mu.Lock()
			b.answered(key)
			b.mu.Unlock()
			if err != nil {
				return answer, b.explain(err)
			}
			return answer, outcome(State(state), reason)
		}
		if err := b.usable(ctx, forWriting); err != nil {
			return nil, err
		}
		select {
		case <-w.woken:
			if l := w.letter; l != nil { // On a full disk, the file may have forgotten it already.
				return bytes.Clone(l.Answer), outcome(State(l.State), l.Reason)
			}
		case <-b.ctx.Done():
			return nil, zyre.ErrClosed
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// A watch wakes the calls that wait for a letter's answer.
type watch struct {
	woken  chan struct{}  // closed when the letter may be settled
	letter *boxfile.Ended // set before that if this box has settled it
}

func (b *Box) watch(key string) *watch {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.answers[key] == nil {
		b.answers[key] = &watch{woken: make(chan struct{})}
	}
	return b.answers[key]
}

// answered wakes the calls that wait for an answer. The caller must hold mu.
func (b *Box) answered(key string) {
	if w := b.answers[key]; w != nil {
		close(w.woken)
		delete(b.answers, key)
	}
}

// settled is like answered, and passes the letter's outcome to the calls.
func (b *Box) settled(l boxfile.Ended) {
	if w := b.answers[l.Key]; w != nil {
		w.letter = &l
	}
	b.answered(l.Key)
}

func outcome(state State, reason string) error {
	switch state {
	case Failed:
		failure := boxfile.Refusal(reason)
		if box.IsForgotten(failure) {
			return errtext.New(failure.Error(), failure, ErrUnknown)
		}
		return failure
	case Expired:
		return fmt.Errorf("%w: %s", ErrExpired, reason)
	case Canceled:
		return fmt.Errorf("%w: %s", ErrCanceled, reason)
	}
	return nil
}

// Cancel stops the delivery of a letter. It returns [ErrSettled] if the letter has already reached a
// final [State]. A letter that has already been sent may still have been handled.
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
