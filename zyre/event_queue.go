package zyre

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
)

// chunkSize is the number of events of a chunk, which then has about 8 KiB.
const chunkSize = 64

// chunk holds several events, or the messages of one read (a run).
type chunk struct {
	next        *chunk
	msgs, bytes int // whispers and shouts that still count, and the bytes of their content
	n           int
	done        int     // events returned
	events      []Event // of length chunkSize, nil in a run
	run         messageRun
	// In a run: the messages and bytes that were returned and still count, and the
	// position of the next message in the batch of a short run.
	msgsOut, bytesOut, at int
}

var chunks = sync.Pool{New: func() any {
	c := new(struct {
		chunk
		space [chunkSize]Event
	})
	c.events = c.space[:]
	return &c.chunk
}}

// free returns a chunk without events to its pool.
func (c *chunk) free() {
	c.run.reset()
	*c = chunk{events: c.events, run: c.run}
	if c.events != nil {
		chunks.Put(c)
	} else {
		runs.Put(c)
	}
}

// eventQueue holds the events that Recv has not returned yet. Limits restricts its whispers and
// shouts: readers of connections wait for room before they add more. Other events are always added,
// and removed again if they are not read and cancel each other: see cancel.
//
// The queue is a list of chunks, so that a receiver takes many events at once and an idle
// node holds no memory. The whispers and shouts of one read become events only when they
// are received: see messageRun.
type eventQueue struct {
	maxMsgs, maxBytes int  // guarded by mu; raised while the reserve is in use: see borrow
	discard           bool // see Config.Discard
	discarded         atomic.Uint64

	// full is true from the moment when a limit is reached until the queue is half empty, or
	// until reopen finds it below the limits.
	full     atomic.Bool
	progress progressMeter
	waiting  atomic.Int32  // receivers that wait for an event
	ready    chan struct{} // holds one token: a receiver should look again
	done     chan struct{} // closed by close

	mu          sync.Mutex
	head, tail  *chunk
	msgs, bytes int           // whispers and shouts not returned yet, and the bytes of their content and of the headers of Enter events
	events      int           // all events not returned yet, and those that were returned from cur
	cancelAt    int           // number of events other than messages at which cancel runs
	room        chan struct{} // closed when full ends; nil if nobody waits
	closed      bool

	msgCredit, byteCredit creditAccount
	reserveExhausted      bool // borrow has failed since the last grant

	directRead

	// The chunk that a receiver has removed from the list and not returned completely.
	take sync.Mutex // locked before mu
	cur  *chunk
}

func newEventQueue(maxMsgs, maxBytes int) *eventQueue {
	return &eventQueue{
		maxMsgs: maxMsgs, maxBytes: maxBytes, cancelAt: maxNotices,
		ready: make(chan struct{}, 1), done: make(chan struct{}),
	}
}

// put appends events and reports whether a receiver waits. The caller must then call
// wake, once it holds no lock.
func (q *eventQueue) put(events []Event) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed {
		return false
	}
	if q.discard {
		for i := range events {
			if k := events[i].Kind; k == Whisper || k == Shout {
				q.discarded.Add(1)
			}
		}
		return false
	}
	for i := range events {
		q.append(&events[i])
	}
	if q.events-q.msgs > q.cancelAt {
		q.cancel()
	}
	if q.msgs >= q.maxMsgs || q.bytes >= q.maxBytes {
		q.full.Store(true)
	}
	return q.hasWaiter()
}

// hasWaiter reports whether a receiver waits for an event.
func (q *eventQueue) hasWaiter() bool { return q.waiting.Load() > 0 || q.inRead.Load() != nil }

func (q *eventQueue) append(e *Event) {
	c := q.tail
	if c == nil || c.n >= len(c.events) {
		c = chunks.Get().(*chunk)
		q.link(c)
	}
	c.events[c.n] = *e
	c.n++
	q.events++
	msgs, size := 0, 0
	switch e.Kind {
	case Whisper, Shout:
		msgs, size = 1, contentSize(e.Frames)
	case Enter:
		for name, value := range e.Headers {
			size += len(name) + len(value)
		}
	}
	c.msgs, c.bytes = c.msgs+msgs, c.bytes+size
	q.msgs, q.bytes = q.msgs+msgs, q.bytes+size
}

// link makes c the last chunk. The caller must hold q.mu.
func (q *eventQueue) link(c *chunk) {
	if q.tail == nil {
		q.head = c
	} else {
		q.tail.next = c
	}
	q.tail = c
}

// putRun is like put, for a chunk that newRun or newShortRun made.
func (q *eventQueue) putRun(c *chunk) (wake bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed || q.discard {
		q.discarded.Add(uint64(c.n))
		c.free()
		return false
	}
	q.link(c)
	q.events += c.n
	q.msgs, q.bytes = q.msgs+c.msgs, q.bytes+c.bytes
	if q.msgs >= q.maxMsgs || q.bytes >= q.maxBytes {
		q.full.Store(true)
	}
	return q.hasWaiter()
}

// wake makes one waiting receiver look at the queue. That one wakes the next if events
// are left.
func (q *eventQueue) wake() {
	if q.waiting.Load() == 0 {
		q.interrupt()
	}
	select {
	case q.ready <- struct{}{}:
	default:
	}
}

// close makes receivers return the remaining events, and then ErrClosed.
func (q *eventQueue) close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.closed {
		q.closed = true
		close(q.done)
		if w := q.inRead.Load(); w != nil {
			w.conn.InterruptRead()
		}
		if q.stopWatching != nil {
			q.stopWatching()
		}
	}
}

var (
	errEmptyBuffer = errors.New("zyre: RecvBatch needs a buffer of at least one event")
	errDiscard     = errors.New("zyre: cannot receive events: this node was started with Config.Discard")
)

// recv waits for an event and fills buf with the available events.
func (q *eventQueue) recv(ctx context.Context, buf []Event) (int, error) {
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
func (q *eventQueue) await(ctx context.Context) error {
	if q.assigned.Load() != nil && q.readDirect(ctx) {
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
func (q *eventQueue) startWaiting(ctx context.Context) (bool, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.head != nil {
		return false, nil
	}
	if q.closed {
		return false, ErrClosed
	}
	if q.discard {
		return false, errDiscard
	}
	q.waiting.Add(1)
	q.lastCtx = ctx.Done()
	return true, nil
}

// fill moves events to buf.
func (q *eventQueue) fill(buf []Event) (n int) {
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
		if q.cur.done += k; q.cur.done == q.cur.n {
			q.finishRun(q.cur)
			q.cur = nil
		}
	}
	if q.hasWaiter() && (q.cur != nil || q.takeChunk()) {
		q.wake()
	}
	return n
}

// takeChunk makes the oldest chunk cur. The caller must hold q.take.
func (q *eventQueue) takeChunk() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	c := q.head
	if c == nil {
		return false
	}
	if q.head = c.next; q.head == nil {
		q.tail = nil
	}
	q.cur = c
	return true
}

// fillFromRun makes events from a run.
func (q *eventQueue) fillFromRun(c *chunk, buf []Event) int {
	n, bytes := c.run.events(buf, c.done)
	q.out(c, n, bytes)
	return n
}

// out records that n events of a run, with bytes of content, were returned.
func (q *eventQueue) out(c *chunk, n, bytes int) {
	c.msgsOut, c.bytesOut = c.msgsOut+n, c.bytesOut+bytes
	if c.msgsOut < chunkSize {
		return
	}
	q.mu.Lock()
	q.subtract(c.msgsOut, c.msgsOut, c.bytesOut)
	q.mu.Unlock()
	c.msgs, c.bytes = c.msgs-c.msgsOut, c.bytes-c.bytesOut
	c.msgsOut, c.bytesOut = 0, 0
}

// finishRun removes c from the counts when all of it was returned.
func (q *eventQueue) finishRun(c *chunk) {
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
func (q *eventQueue) subtract(events, msgs, bytes int) {
	q.events, q.msgs, q.bytes = q.events-events, q.msgs-msgs, q.bytes-bytes
	q.msgCredit.consumed += msgs
	q.byteCredit.consumed += bytes
	if q.full.Load() && q.msgs <= q.maxMsgs/2 && q.bytes <= q.maxBytes/2 {
		q.resumeReaders()
	}
}

// size returns the number of waiting events, up to a chunk too many, and the bytes of
// their content.
func (q *eventQueue) size() (events, bytes int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.events, q.bytes
}
