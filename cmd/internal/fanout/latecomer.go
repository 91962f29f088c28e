package fanout

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxBehind limits the bytes that are queued for a latecomer. It then applies backpressure, like any connected
// recipient whose queue is full. The kept messages alone never cause that.
const maxBehind = 2 * maxKept

// A latecomer is a connected recipient that has not been sent all its messages yet.
type latecomer struct {
	queue
	id     zyre.ID
	label  string // for messages
	done   int    // the number of messages that have left the queue
	missed int    // those of them that were not sent
	cause  error  // why the first one was missed
}

var errLeft = errors.New("it has left again")

// loss returns an error if l has missed messages.
func (l *latecomer) loss() error {
	if l.missed == 0 {
		return nil
	}
	return fmt.Errorf("could not send %s to %s, which connected late: %w", console.Count(l.missed, "message"), l.label, l.cause)
}

// enqueue queues a message for a peer, which is then behind. The caller must hold mu.
func (f *Fanout) enqueue(id zyre.ID, m *message) {
	l := f.behind[id]
	if l == nil {
		peer, _ := f.node.Peer(id) // If it has just left, its ID must do.
		l = &latecomer{id: id, label: console.NameWithID(peer.Name, id)}
		f.behind[id] = l
		go f.serve(l)
	}
	l.push(m)
	f.newest[id] = max(f.newest[id], m.serial)
}

// serve sends a latecomer its messages, until it has caught up.
func (f *Fanout) serve(l *latecomer) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for len(l.messages) > 0 {
		m := l.messages[0]
		f.mu.Unlock()
		err := f.sendLate(l.id, m)
		f.mu.Lock()
		if err != nil {
			l.missed++
			l.cause = cmp.Or(l.cause, context.Cause(f.ctx), err)
		}
		l.pop()
		l.done++
		f.progress.Broadcast()
	}
	// A node that leaves or refuses is left out, like one that never connects.
	if errors.Is(l.cause, errLeft) || errors.Is(l.cause, zyre.ErrTooLarge) {
		lookup.Warn(f.stderr, console.Escape(l.loss().Error()))
	} else {
		f.err = errors.Join(f.err, l.loss())
	}
	delete(f.behind, l.id)
	f.changed.Broadcast()
}

func (f *Fanout) sendLate(to zyre.ID, m *message) error {
	if err := f.ctx.Err(); err != nil {
		return err
	}
	if _, isConnected := f.node.Peer(to); !isConnected {
		return errLeft
	}
	return m.send(f.ctx, hooks.Selection{to})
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
	f.release(id)
	if _, isConnected := f.node.Peer(id); isConnected && !f.isIdle() {
		f.last++ // No later replay may follow that message either.
		f.newest[id] = f.last
	}
	return f.await(ctx, &f.changed, func() bool { return f.behind[id] == nil })
}

// BeginFlush is like hooks.Node.BeginFlush, and also covers what is queued for latecomers. It does not wait for
// nodes that have yet to connect.
func (f *Fanout) BeginFlush() (await func(context.Context) error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.admit()
	f.releaseAfter(0)
	if len(f.behind) == 0 {
		return hooks.Of(f.node).BeginFlush()
	}
	ends := map[*latecomer]int{}
	for _, l := range f.behind {
		ends[l] = l.done + len(l.messages)
	}
	return func(ctx context.Context) error {
		if err := f.awaitSent(ctx, ends); err != nil {
			return err
		}
		return f.node.Flush(ctx)
	}
}

// awaitSent waits until each latecomer has been sent a number of messages.
func (f *Fanout) awaitSent(ctx context.Context, ends map[*latecomer]int) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	for l, end := range ends {
		if err := f.await(ctx, &f.progress, func() bool { return l.done >= end }); err != nil {
			return err
		}
		if err := l.loss(); err != nil {
			return fmt.Errorf("%w: %w", zyre.ErrUnconfirmed, err)
		}
	}
	return nil
}
