package eventqueue

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/node"
)

// Event is an event of the engine.
type Event = node.Event

// ChunkSize is the number of events of a chunk, which then has about 8 KiB.
const ChunkSize = 64

// maxBatchBytes is the content size at which Recv stops adding events, and at which a chunk of events ends.
// A receiver that passes events on can thus apply backpressure between batches, however large its buffer is.
const maxBatchBytes = 256 << 10

// chunk holds several events, or the messages of one read (a run).
type chunk struct {
	next        *chunk  // the next newer chunk of the queue; nil in the tail
	msgs, bytes int     // whispers and shouts that still count, and the bytes of their content
	overhead    int     // the memory that its events use besides their content, in bytes
	n           int     // the number of events
	done        int     // how many of them were returned; at most n
	events      []Event // has length ChunkSize; nil in a run
	mark        *Mark   // follows the last event, and ends the chunk; usually nil

	// Used only in a run.
	run               messageRun
	msgsOut, bytesOut int       // the part of msgs and bytes that was returned, and is not yet subtracted
	at                int       // the offset of the next message in the batch of a short run
	copies            copySpace // where Recv copies the messages of that batch
}

var chunks = sync.Pool{New: func() any {
	c := new(struct {
		chunk
		space [ChunkSize]Event
	})
	c.events = c.space[:]
	return &c.chunk
}}

// free returns a chunk without events to its pool.
func (c *chunk) free() {
	if c.mark != nil {
		c.mark.isPassed.Store(true)
	}
	c.run.reset()
	*c = chunk{events: c.events, run: c.run}
	if c.events != nil {
		chunks.Put(c)
	} else {
		runs.Put(c)
	}
}

// Queue holds the events that Recv has not returned yet. Limits restricts its whispers and
// shouts: readers of connections wait for room before they add more. Other events are always added,
// and removed again if they are not read and cancel each other: see cancel.
//
// The queue is a list of chunks, so that a receiver takes many events at once and an idle
// node holds no memory. The whispers and shouts of one read become events only when they
// are received: see messageRun.
type Queue struct {
	// MayWait, if not nil, is called before a receiver waits for an event. If it fails, so does the receiver.
	MayWait func() error

	maxMsgs, maxBytes int           // guarded by mu; raised while the reserve is in use: see UseReserve
	discard           bool          // events are dropped instead of queued
	discarded         atomic.Uint64 // the number of dropped whispers and shouts

	// full is true from the moment when a limit is reached until the queue is half empty, or
	// until Reopen finds it below the limits.
	full      atomic.Bool
	progress  progressMeter
	waiting   atomic.Int32  // receivers that wait for an event
	borrowers atomic.Int32  // loops over Borrow
	ready     chan struct{} // holds one token: a receiver should look again
	done      chan struct{} // closed by Close

	mu          sync.Mutex
	head, tail  *chunk
	msgs, bytes int          // whispers and shouts not returned yet, and the bytes of their content and of the headers of Enter events
	events      int          // all events not returned yet, and those that were returned from cur
	overhead    int          // the sum of chunk.overhead
	nextMark    *Mark        // the next Put attaches it
	cancelAt    int          // number of events other than messages at which cancel runs
	room        clock.Signal // broadcast when full ends
	closed      bool

	msgCredit, byteCredit creditAccount
	reserveExhausted      bool // UseReserve has failed since the last grant

	Handoff

	// The chunk that a receiver has removed from the list and not returned completely.
	take sync.Mutex // locked before mu
	cur  *chunk     // written with take and mu, so either allows reading it

	unanswered unanswered // guarded by take
}

// New returns a queue that is full at maxMsgs whispers and shouts, or maxBytes of content.
func New(maxMsgs, maxBytes int) *Queue {
	q := &Queue{
		maxMsgs: maxMsgs, maxBytes: maxBytes, cancelAt: MaxNotices,
		ready: make(chan struct{}, 1), done: make(chan struct{}),
	}
	q.Init(&q.mu, func() bool { return !q.hasEvents() }, q.wakeSleeper)
	return q
}

// Discard makes the queue drop all events: see Config.Discard. Call it before any other method.
func (q *Queue) Discard() { q.discard = true }

// IsDiscarding reports whether Discard was called.
func (q *Queue) IsDiscarding() bool { return q.discard }

// Discarded returns the number of whispers and shouts that the queue has dropped.
func (q *Queue) Discarded() uint64 { return q.discarded.Load() }

// Put appends events and reports whether a receiver waits. The caller must then call
// Wake, once it holds no lock.
func (q *Queue) Put(events []Event) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed {
		return false
	}
	if q.discard {
		for i := range events {
			if k := events[i].Kind; k == node.Whisper || k == node.Shout {
				q.discarded.Add(1)
			}
		}
		return false
	}
	for i := range events {
		q.append(&events[i])
	}
	if q.nextMark != nil && len(events) > 0 {
		q.tail.mark = q.nextMark
		q.nextMark = nil
	}
	if q.events-q.msgs > q.cancelAt {
		q.cancel()
	}
	if q.msgs >= q.maxMsgs || q.bytes >= q.maxBytes {
		q.full.Store(true)
	}
	return q.hasWaiter()
}

// hasEvents reports whether a receiver would find an event. The caller must hold q.mu.
func (q *Queue) hasEvents() bool { return q.head != nil || q.cur != nil }

// hasWaiter reports whether a receiver waits for an event.
func (q *Queue) hasWaiter() bool { return q.waiting.Load() > 0 || q.inRead.Load() != nil }

func (q *Queue) append(e *Event) {
	c := q.tail
	if c == nil || c.n >= len(c.events) || c.bytes >= maxBatchBytes || c.mark != nil {
		c = chunks.Get().(*chunk)
		q.link(c)
	}
	c.events[c.n] = *e
	c.n++
	q.events++
	msgs := 0
	size := 0
	switch e.Kind {
	case node.Whisper, node.Shout:
		msgs = 1
		size = framing.Size(e.Frames)
	case node.Enter:
		for name, value := range e.Headers {
			size += len(name) + len(value)
		}
	}
	overhead := eventOverhead + len(e.Frames)*frameOverhead
	c.overhead += overhead
	q.overhead += overhead
	c.msgs += msgs
	c.bytes += size
	q.msgs += msgs
	q.bytes += size
}

// link makes c the last chunk. The caller must hold q.mu.
func (q *Queue) link(c *chunk) {
	if q.tail == nil {
		q.head = c
	} else {
		q.tail.next = c
	}
	q.tail = c
}

// PutRun is like Put, for a run, of which it takes ownership.
func (q *Queue) PutRun(run *Run) (wake bool) {
	c := (*chunk)(run)
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed || q.discard {
		q.discarded.Add(uint64(c.n))
		c.free()
		return false
	}
	q.link(c)
	c.overhead = c.run.overhead(c.bytes)
	q.overhead += c.overhead
	q.events += c.n
	q.msgs += c.msgs
	q.bytes += c.bytes
	if q.msgs >= q.maxMsgs || q.bytes >= q.maxBytes {
		q.full.Store(true)
	}
	return q.hasWaiter()
}

// Wake makes one waiting receiver look at the queue. That one wakes the next if events
// are left.
func (q *Queue) Wake() {
	if q.waiting.Load() == 0 {
		q.Interrupt()
	}
	clock.Wake(q.ready)
}

// wakeSleeper is like Wake, but does nothing unless a receiver sleeps.
func (q *Queue) wakeSleeper() {
	if q.waiting.Load() > 0 {
		q.Wake()
	}
}

// passWakeUp wakes another receiver if there are events. A receiver calls it when its context has
// ended, because it may have been woken for an event that it will not take.
func (q *Queue) passWakeUp() {
	q.mu.Lock()
	isNeeded := q.hasEvents() && q.hasWaiter()
	q.mu.Unlock()
	if isNeeded {
		q.Wake()
	}
}

// Close makes receivers return the remaining events, and then ErrClosed.
func (q *Queue) Close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.closed {
		q.closed = true
		close(q.done)
		q.Stop()
	}
}

// Size returns the number of waiting events, up to a chunk too many, and the bytes of
// their content.
func (q *Queue) Size() (events, bytes int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.events, q.bytes
}

// ErrDiscard is the error of receiving from a queue that discards its events.
var ErrDiscard = errors.New("zyre: cannot receive events: this node was started with Config.Discard")

var errEmptyBuffer = errors.New("zyre: RecvBatch needs a buffer of at least one event")

// Recv waits for an event and fills buf with the available events, up to about maxBatchBytes.
func (q *Queue) Recv(ctx context.Context, buf []Event) (int, error) {
	if len(buf) == 0 {
		return 0, errEmptyBuffer
	}
	for {
		if err := ctx.Err(); err != nil {
			q.passWakeUp()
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
// MayWait or startWaiting.
func (q *Queue) await(ctx context.Context) error {
	if q.MayWait != nil {
		if err := q.MayWait(); err != nil {
			return err
		}
	}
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
	if q.hasEvents() {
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
	for bytes := 0; n < len(buf) && bytes < maxBatchBytes; {
		if q.cur == nil && !q.takeChunk() {
			break
		}
		bytes += q.cur.bytes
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
		}
	}
	if n == 0 {
		return 0
	}
	q.unanswered.setEvents(buf[:n])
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
	if !c.run.isSeries() {
		n, bytes := c.run.events(buf, c.done)
		q.out(c, n, bytes)
		return n
	}
	n := min(len(buf), c.n-c.done)
	for i := range n {
		c.run.event(&buf[i], c.done+i)
		buf[i].Frames = q.copyNext(c, c.n-c.done-i)
	}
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

// finishRun removes c from the counts when all of it was returned. If c is cur, the caller must
// hold q.take.
func (q *Queue) finishRun(c *chunk) {
	events := c.n
	if c.events == nil {
		events = c.msgs
	}
	q.mu.Lock()
	q.subtract(events, c.msgs, c.bytes)
	q.overhead -= c.overhead
	if q.cur == c {
		q.cur = nil
	}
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
