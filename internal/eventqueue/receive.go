package eventqueue

import (
	"context"
	"errors"

	"github.com/zyremesh/go-zyre/node"
)

// ErrDiscard is the error of receiving from a queue that discards its events.
var ErrDiscard = errors.New("zyre: cannot receive events: this node was started with Config.Discard")

var errEmptyBuffer = errors.New("zyre: RecvBatch needs a buffer of at least one event")

// Recv waits for an event and fills buf with the available events.
func (q *Queue) Recv(ctx context.Context, buf []Event) (int, error) {
	if len(buf) == 0 {
		return 0, errEmptyBuffer
	}
	for {
		if err := ctx.Err(); err != nil {
			return 0, err
		}
		if n := q.fill(buf); n > 0 {
			q.progress.tick()
			return n, nil
		}
		if err := q.await(ctx); err != nil {
			return 0, err
		}
	}
}

// await returns when there may be an event, or when ctx has ended. The error is that of
// startWaiting.
func (q *Queue) await(ctx context.Context) error {
	if q.IsAssigned() && q.ReadDirect(ctx) {
		return nil
	}
	wait, err := q.startWaiting(ctx)
	if err != nil || !wait {
		return err
	}
	select {
	case <-q.ready:
	case <-q.done:
	case <-ctx.Done():
	}
	q.waiting.Add(-1)
	return nil
}

// startWaiting counts a receiver as waiting. It returns false if an event has arrived
// meanwhile, and an error if none will.
func (q *Queue) startWaiting(ctx context.Context) (bool, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.head != nil {
		return false, nil
	}
	if q.closed {
		return false, node.ErrClosed
	}
	if q.discard {
		return false, ErrDiscard
	}
	q.waiting.Add(1)
	q.NoteWait(ctx)
	return true, nil
}

// fill moves events to buf.
func (q *Queue) fill(buf []Event) (n int) {
	q.take.Lock()
	defer q.take.Unlock()
	for n < len(buf) {
		if q.cur == nil && !q.takeChunk() {
			return n
		}
		var k int
		if q.cur.events == nil {
			k = q.fillFromRun(q.cur, buf[n:])
		} else {
			part := q.cur.events[q.cur.done:q.cur.n]
			k = copy(buf[n:], part)
			clear(part[:k])
		}
		n += k
		q.cur.done += k
		if q.cur.done == q.cur.n {
			q.finishRun(q.cur)
			q.cur = nil
		}
	}
	if !q.hasWaiter() {
		return n
	}
	if hasMore := q.cur != nil || q.takeChunk(); hasMore {
		q.Wake()
	}
	return n
}

// takeChunk makes the oldest chunk cur. The caller must hold q.take.
func (q *Queue) takeChunk() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	c := q.head
	if c == nil {
		return false
	}
	q.head = c.next
	if q.head == nil {
		q.tail = nil
	}
	q.cur = c
	return true
}

// fillFromRun makes events from a run.
func (q *Queue) fillFromRun(c *chunk, buf []Event) int {
	n, bytes := c.run.events(buf, c.done)
	q.out(c, n, bytes)
	return n
}

// out records that n events of a run, with bytes of content, were returned.
func (q *Queue) out(c *chunk, n, bytes int) {
	c.msgsOut += n
	c.bytesOut += bytes
	if c.msgsOut < ChunkSize {
		return
	}
	q.mu.Lock()
	q.subtract(c.msgsOut, c.msgsOut, c.bytesOut)
	q.mu.Unlock()
	c.msgs -= c.msgsOut
	c.bytes -= c.bytesOut
	c.msgsOut = 0
	c.bytesOut = 0
}

// finishRun removes c from the counts when all of it was returned.
func (q *Queue) finishRun(c *chunk) {
	events := c.n
	if c.events == nil {
		events = c.msgs
	}
	q.mu.Lock()
	q.subtract(events, c.msgs, c.bytes)
	q.mu.Unlock()
	c.free()
}

// subtract removes returned events from the counts. The caller must hold q.mu.
func (q *Queue) subtract(events, msgs, bytes int) {
	q.events -= events
	q.msgs -= msgs
	q.bytes -= bytes
	q.msgCredit.consumed += msgs
	q.byteCredit.consumed += bytes
	if q.full.Load() && q.msgs <= q.maxMsgs/2 && q.bytes <= q.maxBytes/2 {
		q.resumeReaders()
	}
}
