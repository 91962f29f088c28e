package eventqueue

import (
	"context"

	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/node"
)

// Borrow passes events to yield until it returns false, or until there is an error, which yield
// receives last. Each event and its frames are valid only during that call.
func (q *Queue) Borrow(ctx context.Context, yield func(*Event, error) bool) {
	q.borrowers.Add(1)
	defer q.borrowers.Add(-1)
	b := borrowLoop{q: q, ctx: ctx}
	for {
		c, err := q.borrowChunk(ctx)
		if err != nil {
			yield(nil, err)
			return
		}
		if !b.each(c, yield) {
			return
		}
	}
}

// IsBorrowed reports whether the application receives with Borrow.
func (q *Queue) IsBorrowed() bool { return q.borrowers.Load() > 0 }

// borrowLoop is the state of a loop over Borrow.
type borrowLoop struct {
	q      *Queue
	ctx    context.Context
	ev     Event
	frames [][]byte
	frame  [1][]byte // the frame of a message in a short run
}

// each yields the events of a chunk. If the loop ends early, the rest goes back to the
// queue.
func (b *borrowLoop) each(c *chunk, yield func(*Event, error) bool) bool {
	defer b.q.returnChunk(c)
	if c.run.isSeries() {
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
	return framing.Size(b.ev.Frames)
}

// eachShort is like each, for a short run whose content is still in its batch.
func (b *borrowLoop) eachShort(c *chunk, yield func(*Event, error) bool) bool {
	r := &c.run
	ev := &b.ev
	for c.done < c.n {
		if err := b.ctx.Err(); err != nil {
			yield(nil, err)
			return false
		}
		body, next := r.batch.SeriesAt(c.at)
		c.done++
		c.at = next
		b.frame[0] = body
		*ev = Event{} // not one composite literal, which would be built elsewhere and copied
		ev.Kind = node.Whisper
		ev.Peer = r.peer
		ev.Name = r.name
		ev.Frames = b.frame[:]
		b.q.out(c, 1, len(body))
		b.q.progress.tick()
		if !yield(ev, nil) {
			return false
		}
	}
	return true
}

// borrowChunk waits for events and removes a chunk of them from the queue.
func (q *Queue) borrowChunk(ctx context.Context) (*chunk, error) {
	for {
		if err := ctx.Err(); err != nil {
			q.passWakeUp()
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
func (q *Queue) popChunk() *chunk {
	q.take.Lock()
	defer q.take.Unlock()
	if q.cur == nil && !q.takeChunk() {
		return nil
	}
	c := q.cur
	q.unanswered.setChunk(c)
	q.mu.Lock()
	q.cur = nil
	q.mu.Unlock()
	if q.hasWaiter() && q.takeChunk() {
		q.Wake()
	}
	return c
}

// returnChunk returns a borrowed chunk to the queue. If it still has events, they are the next ones.
func (q *Queue) returnChunk(c *chunk) {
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
		q.head = q.cur
		if q.tail == nil {
			q.tail = q.cur
		}
	}
	q.cur = c
	if q.hasWaiter() {
		q.Wake()
	}
}
