package fanout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxBehind limits the bytes that are queued for a latecomer. It then applies backpressure, like any connected
// recipient whose queue is full. The kept messages alone never cause that.
const maxBehind = 2 * maxKept

// A latecomer is a connected recipient that has not been sent all its messages yet.
type latecomer struct {
	queue
	done int // the number of messages that have left the queue
}

// enqueue queues a message for a peer, which is then behind. The caller must hold mu.
func (f *Fanout) enqueue(id zyre.ID, m *message) {
	l := f.behind[id]
	if l == nil {
		l = new(latecomer)
		f.behind[id] = l
		go f.serve(id, l)
	}
	l.push(m)
}

// serve sends a latecomer its messages, until it has caught up.
func (f *Fanout) serve(id zyre.ID, l *latecomer) {
	peer, _ := f.node.Peer(id) // If it has left, its ID must do.
	only := func(other zyre.ID) bool { return other == id }
	var cause error
	missed := 0
	f.mu.Lock()
	defer f.mu.Unlock()
	for len(l.messages) > 0 {
		m := l.messages[0]
		f.mu.Unlock()
		err := context.Cause(f.ctx)
		if err == nil {
			err = m.send(f.ctx, only)
		}
		if err != nil {
			missed++
			cause = cmp.Or(cause, context.Cause(f.ctx), err)
		}
		f.mu.Lock()
		l.pop()
		l.done++
		f.progress.Broadcast()
	}
	if missed > 0 {
		const form = "could not send %s to %s, which connected late: %w"
		f.err = errors.Join(f.err, fmt.Errorf(form, console.Count(missed, "message"), console.NameWithID(peer.Name, id), cause))
	}
	delete(f.behind, id)
	f.changed.Broadcast()
}

// haveRoom reports whether the latecomers of an audience can queue another message. The caller must hold mu.
func (f *Fanout) haveRoom(a *audienceState) bool {
	for id, l := range f.behind {
		if _, isRecipient := a.recipients[id]; isRecipient && l.bytes > maxBehind {
			return false
		}
	}
	return true
}

// CatchUp waits until a peer has been sent all earlier messages, so that one that bypasses the Fanout cannot
// overtake them. The error is ctx.Err().
func (f *Fanout) CatchUp(ctx context.Context, id zyre.ID) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.admit()
	return f.await(ctx, &f.changed, func() bool { return f.behind[id] == nil })
}

// BeginFlush is like hooks.Node.BeginFlush, and also covers what is queued for latecomers. It does not wait for
// nodes that have yet to connect.
func (f *Fanout) BeginFlush() (await func(context.Context) error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.admit()
	if len(f.behind) == 0 {
		return hooks.Of(f.node).BeginFlush()
	}
	ends := map[*latecomer]int{}
	for _, l := range f.behind {
		ends[l] = l.done + len(l.messages)
	}
	return func(ctx context.Context) error {
		f.mu.Lock()
		err := f.await(ctx, &f.progress, func() bool {
			maps.DeleteFunc(ends, func(l *latecomer, end int) bool { return l.done >= end })
			return len(ends) == 0
		})
		f.mu.Unlock()
		if err != nil {
			return err
		}
		return f.node.Flush(ctx)
	}
}
