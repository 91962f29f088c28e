package zyre

import (
	"context"
	"iter"
)

// Recv blocks until the next event is available, and returns it. If several goroutines
// receive, each event goes to only one of them.
//
// The error is ctx.Err(), or ErrClosed once the node is closed and the Stop event has
// been returned.
//
// A slow application applies backpressure to its senders: the node stops reading from peers
// while Limits.EventMsgs or Limits.EventBytes is reached. No message is lost as long as the
// application never pauses for longer than the sender's Config.SlowPeer. After a longer
// pause, a sender whose messages are blocked disconnects this node.
func (n *Node) Recv(ctx context.Context) (Event, error) { return n.events.Next(ctx) }

// RecvBatch blocks until an event is available, fills buf with the available events in order, and
// returns their number. A batch ends early once it has about 256 KiB of content, so a short one does
// not mean that the queue is empty. buf must not be empty, and should be small enough to process within
// Config.SlowPeer. RecvBatch returns the same errors as Recv, and never returns both events and an
// error.
func (n *Node) RecvBatch(ctx context.Context, buf []Event) (int, error) {
	return n.events.Recv(ctx, buf)
}

// Events returns an iterator over the results of Recv. It stops after yielding the first error. If
// you need a channel, range over Events in a goroutine, and forward the events with your own
// overflow policy. The loop owns the frames of each event: see [Event].
//
// Check the error first. The event that comes with it is the zero Event, whose Kind is Ready
// and prints as READY.
func (n *Node) Events(ctx context.Context) iter.Seq2[Event, error] {
	return func(yield func(Event, error) bool) {
		for {
			ev, err := n.Recv(ctx)
			if !yield(ev, err) || err != nil {
				return
			}
		}
	}
}

// Borrow is like Events, but each event and its frames are valid only until the next iteration, so
// copy the frames that you keep. Borrow does not copy them, so it receives a steady stream of
// messages faster than Recv: see docs/reference/performance.md.
//
// An event counts as received even if the loop breaks on it.
//
// Borrow takes several events at a time, and puts the remaining ones back when the loop ends. Another
// goroutine that receives concurrently can therefore get those after later ones.
func (n *Node) Borrow(ctx context.Context) iter.Seq2[*Event, error] {
	return func(yield func(*Event, error) bool) { n.events.Borrow(ctx, yield) }
}
