package zyre

import (
	"context"
	"sync/atomic"
	"time"
)

const (
	// directReadAfter is the number of consecutive reads of one connection that a
	// receiver must have waited for before it reads that connection itself.
	directReadAfter = 32
	// directReadRetry is the number of reads after which the connection is offered again,
	// if the receiver stopped reading it.
	directReadRetry = 4096
	// directReadTimeout is how long a connection may have no reader. If a receiver does
	// not return within one to two timeouts, a goroutine reads again.
	directReadTimeout = 5 * time.Millisecond
)

// directRead lets receivers read a connection themselves. If the application waits for each message
// of one peer, that saves waking another thread, which costs more than all other processing of a
// message.
type directRead struct {
	// candidate is the connection that a receiver should read itself.
	candidate atomic.Pointer[peerConn]
	// assigned is the connection that receivers read instead of its goroutine, or nil.
	assigned atomic.Pointer[peerConn]
	// inRead is assigned while a receiver waits in its Read.
	inRead atomic.Pointer[peerConn]

	// Guarded by eventQueue.mu: whether the timer runs, and the number of direct reads,
	// now and when the timer was set.
	watching           bool
	visits, lastVisits int
	timer              *time.Timer
	// The Done channels of the context that interrupts a direct read, and of the last one
	// that a receiver waited with.
	watchedDone, lastCtx <-chan struct{}
	stopWatching         func() bool
}

// readTracker finds the connection that is worth reading directly. Guarded by
// Node.mu.
type readTracker struct {
	hotConn  *peerConn // the connection that a receiver waited for last
	hotReads int       // number of consecutive reads that it waited for
	reader   *peerConn // the connection whose messages the engine handles now; nil for other inputs
}

// noteRead records that a read of w brought events, or with nil that another input did,
// and whether a receiver waited for them. The caller must hold n.mu.
func (n *Node) noteRead(w *peerConn, awaited bool) {
	if w != nil && w == n.mu.reads.hotConn && awaited {
		if n.mu.reads.hotReads++; n.mu.reads.hotReads%directReadRetry == directReadAfter {
			n.events.candidate.Store(w)
		}
		return
	}
	if n.mu.reads.hotReads >= directReadAfter {
		n.events.candidate.Store(nil)
	}
	n.mu.reads.hotConn, n.mu.reads.hotReads = w, 0
}

// Relieves implements link.Relief. It reports whether a receiver should read w.
func (w *peerConn) Relieves() bool {
	return w.n.Get().events.candidate.Load() == w && w.n.Get().events.assigned.Load() == nil
}

// Vacant implements link.Relief. It offers w to receivers, or resumes its reader.
func (w *peerConn) Vacant() {
	if w.onData == nil {
		w.onData = w.dataArrived
	}
	q := w.n.Get().events
	q.mu.Lock()
	taken := !q.closed && q.assigned.CompareAndSwap(nil, w)
	if taken {
		q.watchReader()
	}
	q.mu.Unlock()
	if !taken {
		w.conn.ResumeReader()
	} else if q.waiting.Load() > 0 {
		q.wake()
	}
}

// dataArrived is called when a receiver that reads w has read something.
func (w *peerConn) dataArrived() {
	w.readDirect = true
	w.n.Get().events.inRead.CompareAndSwap(w, nil)
}

// readDirect reads the assigned connection until there is an event. It reports false if
// there is nothing to read.
func (q *eventQueue) readDirect(ctx context.Context) bool {
	w := q.assigned.Load()
	if w == nil || !w.conn.AcquireReader() {
		return false
	}
	entered, interruptible := q.beginRead(ctx, w)
	if entered && ctx.Err() == nil {
		w.conn.Read(w.onData)
	}
	q.inRead.CompareAndSwap(w, nil)
	w.readDirect = false
	recalled := w.conn.ReleaseReader()
	if !interruptible {
		q.candidate.Store(nil) // back off before the next attempt
	}
	if recalled || !interruptible {
		q.returnReader(w)
	}
	q.mu.Lock()
	q.visits++
	q.watchReader()
	left := q.assigned.Load() != w
	q.mu.Unlock()
	if left {
		w.conn.ResumeReader()
	}
	return entered
}

// beginRead records that a receiver waits in the Read of w. It refuses if there is an
// event, or if the end of ctx could not interrupt the read (interruptible is false).
func (q *eventQueue) beginRead(ctx context.Context, w *peerConn) (entered, interruptible bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.head != nil || q.closed || q.inRead.Load() != nil || q.assigned.Load() != w {
		return false, true
	}
	if !q.canInterrupt(ctx) {
		return false, false
	}
	q.inRead.Store(w)
	return true, true
}

// canInterrupt reports whether the end of ctx interrupts a direct read. It does not for a
// context that is used for one call only. The caller must hold q.mu, and no receiver may be in Read.
func (q *eventQueue) canInterrupt(ctx context.Context) bool {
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
	q.watchedDone, q.stopWatching = done, context.AfterFunc(ctx, q.interrupt)
	return true
}

// interrupt makes a receiver that reads directly look at the queue.
func (q *eventQueue) interrupt() {
	if w := q.inRead.Load(); w != nil {
		w.conn.InterruptRead()
	}
}

// returnReader gives w back to a reader goroutine.
func (q *eventQueue) returnReader(w *peerConn) {
	if q.assigned.CompareAndSwap(w, nil) {
		w.conn.ResumeReader()
	}
}

// watchReader starts the timer that finds a connection without a reader. The caller must
// hold mu.
func (q *eventQueue) watchReader() {
	if q.watching || q.assigned.Load() == nil {
		return
	}
	q.watching, q.lastVisits = true, q.visits
	if q.timer == nil {
		q.timer = time.AfterFunc(directReadTimeout, q.checkReader)
	} else {
		q.timer.Reset(directReadTimeout)
	}
}

// checkReader gives the connection back to a goroutine if no receiver has read it since
// watchReader.
func (q *eventQueue) checkReader() {
	q.mu.Lock()
	w := q.assigned.Load()
	q.watching = false
	left := w != nil && q.inRead.Load() == nil && q.lastVisits == q.visits
	switch {
	case left:
		q.assigned.Store(nil)
		q.candidate.Store(nil) // back off before the next attempt
	case w != nil && q.inRead.Load() == nil:
		q.watchReader()
	}
	q.mu.Unlock()
	if left {
		w.conn.ResumeReader()
	}
}
