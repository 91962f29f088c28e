package eventqueue

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/link"
)

// directReadTimeout is how long a connection may have no reader. If a receiver does
// not return within one to two timeouts, a goroutine reads again.
const directReadTimeout = 5 * time.Millisecond

// A Source is a connection that receivers may read themselves. The zero value is ready. Only the
// goroutine that reads the connection, which may be a receiver, uses its fields.
type Source struct {
	conn       *link.Conn // nil until the first Offer
	onData     func()     // called when a receiver has read something; nil until the first Offer
	readDirect bool       // a receiver is handling what it has read
}

// IsReadByReceiver reports whether the caller, which handles messages of the connection, is a
// receiver. It must then not wait for the application.
func (src *Source) IsReadByReceiver() bool { return src.readDirect }

// directRead lets receivers read a connection themselves. If the application waits for each message
// of one peer, that saves waking another thread, which costs more than all other processing of a
// message.
type directRead struct {
	// candidate is the connection that a receiver should read itself.
	candidate atomic.Pointer[Source]
	// assigned is the connection that receivers read instead of its goroutine, or nil.
	assigned atomic.Pointer[Source]
	// inRead is assigned while a receiver waits in its Read.
	inRead atomic.Pointer[Source]

	// Guarded by Queue.mu: whether the timer runs, and the number of direct reads,
	// now and when the timer was set.
	watching           bool
	visits, lastVisits int
	timer              *time.Timer
	// The Done channels of the context that interrupts a direct read, and of the last one
	// that a receiver waited with.
	watchedDone, lastCtx <-chan struct{}
	stopWatching         func() bool
}

// Nominate makes src the connection that receivers should read. With nil, there is none.
func (q *Queue) Nominate(src *Source) { q.candidate.Store(src) }

// Wants reports whether the reader goroutine of src should exit, and call Offer.
func (q *Queue) Wants(src *Source) bool { return q.candidate.Load() == src && q.assigned.Load() == nil }

// Withdraw stops receivers from reading src, whose connection has closed.
func (q *Queue) Withdraw(src *Source) { q.assigned.CompareAndSwap(src, nil) }

// DirectReadState reports which stages of direct reading some connection has reached: it is
// nominated, it is left to receivers, and a receiver waits in its Read.
func (q *Queue) DirectReadState() DirectReadState {
	return DirectReadState{
		Nominated: q.candidate.Load() != nil,
		Assigned:  q.assigned.Load() != nil,
		Reading:   q.inRead.Load() != nil,
	}
}

// DirectReadState lets tests of the node wait for a stage of direct reading.
type DirectReadState struct{ Nominated, Assigned, Reading bool }

// Offer leaves conn, which has no reader goroutine, to receivers. If they do not take it, Offer
// resumes that goroutine. Each connection has its own src.
func (q *Queue) Offer(src *Source, conn *link.Conn) {
	if src.onData == nil {
		src.conn = conn
		src.onData = func() {
			src.readDirect = true
			q.inRead.CompareAndSwap(src, nil)
		}
	}
	q.mu.Lock()
	taken := !q.closed && q.assigned.CompareAndSwap(nil, src)
	if taken {
		q.watchReader()
	}
	q.mu.Unlock()
	if !taken {
		src.conn.ResumeReader()
	} else if q.waiting.Load() > 0 {
		q.Wake()
	}
}

// readDirect reads the assigned connection until there is an event. It reports false if
// there is nothing to read.
func (q *Queue) readDirect(ctx context.Context) bool {
	src := q.assigned.Load()
	if src == nil || !src.conn.AcquireReader() {
		return false
	}
	entered, interruptible := q.beginRead(ctx, src)
	if entered && ctx.Err() == nil {
		src.conn.Read(src.onData)
	}
	q.inRead.CompareAndSwap(src, nil)
	src.readDirect = false
	recalled := src.conn.ReleaseReader()
	if !interruptible {
		q.candidate.Store(nil) // back off before the next attempt
	}
	if recalled || !interruptible {
		q.returnReader(src)
	}
	q.mu.Lock()
	q.visits++
	q.watchReader()
	left := q.assigned.Load() != src
	q.mu.Unlock()
	if left {
		src.conn.ResumeReader()
	}
	return entered
}

// beginRead records that a receiver waits in the Read of src. It refuses if there is an
// event, or if the end of ctx could not interrupt the read (interruptible is false).
func (q *Queue) beginRead(ctx context.Context, src *Source) (entered, interruptible bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.head != nil || q.closed || q.inRead.Load() != nil || q.assigned.Load() != src {
		return false, true
	}
	if !q.canInterrupt(ctx) {
		return false, false
	}
	q.inRead.Store(src)
	return true, true
}

// canInterrupt reports whether the end of ctx interrupts a direct read. It does not for a
// context that is used for one call only. The caller must hold q.mu, and no receiver may be in Read.
func (q *Queue) canInterrupt(ctx context.Context) bool {
	done := ctx.Done()
	if done == nil || done == q.watchedDone {
		return true
	}
	if done != q.lastCtx {
		return false
	}
	if q.stopWatching != nil {
		q.stopWatching()
	}
	q.watchedDone = done
	q.stopWatching = context.AfterFunc(ctx, q.interrupt)
	return true
}

// interrupt makes a receiver that reads directly look at the queue.
func (q *Queue) interrupt() {
	if src := q.inRead.Load(); src != nil {
		src.conn.InterruptRead()
	}
}

// returnReader gives src back to a reader goroutine.
func (q *Queue) returnReader(src *Source) {
	if q.assigned.CompareAndSwap(src, nil) {
		src.conn.ResumeReader()
	}
}

// watchReader starts the timer that finds a connection without a reader. The caller must
// hold mu.
func (q *Queue) watchReader() {
	if q.watching || q.assigned.Load() == nil {
		return
	}
	q.watching = true
	q.lastVisits = q.visits
	if q.timer == nil {
		q.timer = time.AfterFunc(directReadTimeout, q.checkReader)
	} else {
		q.timer.Reset(directReadTimeout)
	}
}

// checkReader gives the connection back to a goroutine if no receiver has read it since
// watchReader.
func (q *Queue) checkReader() {
	q.mu.Lock()
	src := q.assigned.Load()
	q.watching = false
	left := src != nil && q.inRead.Load() == nil && q.lastVisits == q.visits
	switch {
	case left:
		q.assigned.Store(nil)
		q.candidate.Store(nil) // back off before the next attempt
	case src != nil && q.inRead.Load() == nil:
		q.watchReader()
	}
	q.mu.Unlock()
	if left {
		src.conn.ResumeReader()
	}
}
