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
func (n *Node) Recv(ctx context.Context) (Event, error) {
	var buf [1]Event
	_, err := n.events.recv(ctx, buf[:])
	return buf[0], err
}

// RecvBatch blocks until an event is available, fills buf with the available events in order, and
// returns their number. buf must not be empty, and should be small enough to process within
// Config.SlowPeer. RecvBatch returns the same errors as Recv, and never returns both events and an
// error.
func (n *Node) RecvBatch(ctx context.Context, buf []Event) (int, error) {
	return n.events.recv(ctx, buf)
}

// Events returns an iterator over the results of Recv. It stops after yielding the first error. If
// you need a channel, range over Events in a goroutine, and forward the events with your own
// overflow policy.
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
// copy the frames that you keep. Borrow neither copies nor allocates, and needs about a third of
// the CPU time of Recv for a steady stream of messages.
//
// An event counts as received even if the loop breaks on it.
func (n *Node) Borrow(ctx context.Context) iter.Seq2[*Event, error] {
	return func(yield func(*Event, error) bool) {
		b := borrowLoop{q: n.events, ctx: ctx}
		for {
			c, err := b.q.borrowChunk(ctx)
			if err != nil {
				yield(nil, err)
				return
			}
			if !b.each(c, yield) {
				return
			}
		}
	}
}

// borrowLoop is the state of a loop over Borrow.
type borrowLoop struct {
	q      *eventQueue
	ctx    context.Context
	ev     Event
	frames [][]byte
	frame  [1][]byte // the frame of a message in a short run
}

// each yields the events of a chunk. If the loop ends early, the rest goes back to the
// queue.
func (b *borrowLoop) each(c *chunk, yield func(*Event, error) bool) bool {
	defer b.q.returnChunk(c)
	if c.run.short > 0 && c.run.batch != nil {
		return b.eachShort(c, yield)
	}
	for c.done < c.n {
		if err := b.ctx.Err(); err != nil {
			yield(nil, err)
			return false
		}
		i := c.done
		c.done++
		ev := &b.ev
		if c.events != nil {
			*ev = c.events[i]
			c.events[i] = Event{}
		} else {
			b.q.out(c, 1, b.next(c, i))
		}
		b.q.progress.tick()
		if !yield(ev, nil) {
			return false
		}
	}
	return true
}

// next sets the event to message i of a run, and returns the bytes of its content.
func (b *borrowLoop) next(c *chunk, i int) int {
	r := &c.run
	r.event(&b.ev, i)
	if r.batch != nil {
		b.frames = r.batch.AppendContent(b.frames[:0], i)
		b.ev.Frames = b.frames
	} else {
		start, end := r.bounds(i)
		b.ev.Frames = r.frames[start:end:end]
	}
	return contentSize(b.ev.Frames)
}

// borrowChunk waits for events and removes a chunk of them from the queue.
func (q *eventQueue) borrowChunk(ctx context.Context) (*chunk, error) {
	for {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if c := q.popChunk(); c != nil {
			return c, nil
		}
		if err := q.await(ctx); err != nil {
			return nil, err
		}
	}
}

// popChunk removes the first chunk and returns it, or nil.
func (q *eventQueue) popChunk() *chunk {
	q.take.Lock()
	defer q.take.Unlock()
	if q.cur == nil && !q.takeChunk() {
		return nil
	}
	c := q.cur
	q.cur = nil
	if q.hasWaiter() && q.takeChunk() {
		q.wake()
	}
	return c
}

// returnChunk returns a borrowed chunk to the queue. If it still has events, they are the next ones.
func (q *eventQueue) returnChunk(c *chunk) {
	if c.done == c.n {
		q.finishRun(c)
		return
	}
	q.take.Lock()
	defer q.take.Unlock()
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.cur != nil { // another receiver has taken the next chunk
		q.cur.next = q.head
		if q.head = q.cur; q.tail == nil {
			q.tail = q.cur
		}
	}
	q.cur = c
	if q.hasWaiter() {
		q.wake()
	}
}
