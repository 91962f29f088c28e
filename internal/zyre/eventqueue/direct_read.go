package eventqueue

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/link"
)

// directReadTimeout is how long a connection may have no reader. If a receiver does
// not return within one to two timeouts, a goroutine reads again.
const directReadTimeout = 5 * time.Millisecond

// A Source is a connection that receivers may read themselves. The zero value is ready.
type Source struct {
	// target belongs to the receivers of the last read. Only they may read the connection.
	target atomic.Pointer[Handoff]

	// Only the goroutine that reads the connection, which may be a receiver, uses these fields.
	conn       *link.Conn // nil until the first Offer
	onData     func()     // called when a receiver has read something; nil until the first Offer
	visitor    *Handoff   // belongs to the receiver that is reading
	readDirect bool       // that receiver is handling what it has read
}

// IsReadByReceiver reports whether the caller, which handles messages of the connection, is a
// receiver. It must then not wait for the application.
func (src *Source) IsReadByReceiver() bool { return src.readDirect }

// SetTarget records whose receivers the current read is for. Any other receiver gives the connection
// back after this read. With nil, every receiver does.
func (src *Source) SetTarget(h *Handoff) {
	if src.target.Load() != h {
		src.target.Store(h)
	}
}

// IsWanted reports whether the reader goroutine should exit, and call Offer.
func (src *Source) IsWanted() bool {
	h := src.target.Load()
	return h != nil && h.candidate.Load() == src && h.assigned.Load() == nil
}

// Offer leaves conn, which has no reader goroutine, to receivers. If they do not take it, Offer
// resumes that goroutine. Each connection has its own src.
func (src *Source) Offer(conn *link.Conn) {
	if src.onData == nil {
		src.conn = conn
		src.onData = func() {
			src.readDirect = true
			src.visitor.inRead.CompareAndSwap(src, nil)
		}
	}
	// Since IsWanted, a reader may have been resumed, and have cleared the target.
	if h := src.target.Load(); h == nil || !h.take(src) {
		conn.ResumeReader()
	}
}

// Withdraw stops receivers from reading the connection, which has closed.
func (src *Source) Withdraw() {
	if h := src.target.Load(); h != nil {
		h.assigned.CompareAndSwap(src, nil)
	}
}

// A Handoff lets the receivers of one queue, which is a Queue or that of a subscription, read a
// connection themselves. If the application waits for each message of one peer, that saves waking
// another thread, which costs more than all other processing of a message.
type Handoff struct {
	mu      *sync.Mutex // the queue's lock
	isEmpty func() bool // reports whether the queue is empty; called with mu
	wake    func()      // wakes a receiver that sleeps; called without mu

	// candidate is the connection that a receiver should read itself.
	candidate atomic.Pointer[Source]
	// assigned is the connection that receivers read instead of its goroutine, or nil.
	assigned atomic.Pointer[Source]
	// inRead is assigned while a receiver waits in its Read.
	inRead atomic.Pointer[Source]

	isStopped bool // guarded by mu

	// Guarded by mu: whether the timer runs, and the number of direct reads,
	// now and when the timer was set.
	watching           bool
	visits, lastVisits int
	timer              *time.Timer
	// The Done channels of the context that interrupts a direct read, and of the last one
	// that a receiver waited with.
	watchedDone, lastCtx <-chan struct{}
	stopWatching         func() bool
}

// Init prepares h for a queue. It must be called before any other method.
func (h *Handoff) Init(mu *sync.Mutex, isEmpty func() bool, wake func()) {
	h.mu = mu
	h.isEmpty = isEmpty
	h.wake = wake
}

// Nominate makes src the connection that receivers should read. With nil, there is none.
func (h *Handoff) Nominate(src *Source) { h.candidate.Store(src) }

// NoteWait records that a receiver is about to sleep. The caller must hold the queue's lock.
func (h *Handoff) NoteWait(ctx context.Context) { h.lastCtx = ctx.Done() }

// Stop ends direct reading for good. The caller must hold the queue's lock.
func (h *Handoff) Stop() {
	h.isStopped = true
	h.Interrupt()
	if src := h.assigned.Load(); src != nil {
		h.returnReader(src)
	}
	if h.stopWatching != nil {
		h.stopWatching()
	}
}

// DirectReadState reports which stages of direct reading some connection has reached: it is
// nominated, it is left to receivers, and a receiver waits in its Read.
func (h *Handoff) DirectReadState() DirectReadState {
	return DirectReadState{
		Nominated: h.candidate.Load() != nil,
		Assigned:  h.assigned.Load() != nil,
		Reading:   h.inRead.Load() != nil,
	}
}

// DirectReadState lets tests of the node wait for a stage of direct reading.
type DirectReadState struct{ Nominated, Assigned, Reading bool }

// take assigns src to the receivers, unless they already have a connection.
func (h *Handoff) take(src *Source) bool {
	h.mu.Lock()
	taken := !h.isStopped && h.assigned.CompareAndSwap(nil, src)
	if taken {
		h.watchReader()
	}
	h.mu.Unlock()
	if taken {
		h.wake()
	}
	return taken
}

// IsAssigned reports whether a receiver should call ReadDirect before it sleeps.
func (h *Handoff) IsAssigned() bool { return h.assigned.Load() != nil }

// ReadDirect reads the assigned connection once, or until it is interrupted. It reports false if
// there is nothing to read. The caller must hold no lock.
func (h *Handoff) ReadDirect(ctx context.Context) bool {
	src := h.assigned.Load()
	if src == nil || !src.conn.AcquireReader() {
		return false
	}
	src.visitor = h
	entered, interruptible := h.beginRead(ctx, src)
	if entered && ctx.Err() == nil {
		src.conn.Read(src.onData)
	}
	h.inRead.CompareAndSwap(src, nil)
	src.readDirect = false
	recalled := src.conn.ReleaseReader()
	if !interruptible {
		h.candidate.Store(nil) // back off before the next attempt
	}
	if recalled || !interruptible || src.target.Load() != h {
		h.returnReader(src)
	}
	h.mu.Lock()
	h.visits++
	h.watchReader()
	left := h.assigned.Load() != src
	h.mu.Unlock()
	if left {
		src.conn.ResumeReader()
	}
	return entered
}

// beginRead records that a receiver waits in the Read of src. It refuses if there is an
// event, or if the end of ctx could not interrupt the read (interruptible is false).
func (h *Handoff) beginRead(ctx context.Context, src *Source) (entered, interruptible bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	isOurs := h.assigned.Load() == src && src.target.Load() == h
	if !isOurs || !h.isEmpty() || h.isStopped || h.inRead.Load() != nil {
		return false, true
	}
	if !h.canInterrupt(ctx) {
		return false, false
	}
	h.inRead.Store(src)
	return true, true
}

// canInterrupt reports whether the end of ctx interrupts a direct read. It does not for a
// context that is used for one call only. The caller must hold h.mu, and no receiver may be in Read.
func (h *Handoff) canInterrupt(ctx context.Context) bool {
	done := ctx.Done()
	if done == nil || done == h.watchedDone {
		return true
	}
	if done != h.lastCtx {
		return false
	}
	if h.stopWatching != nil {
		h.stopWatching()
	}
	h.watchedDone = done
	h.stopWatching = context.AfterFunc(ctx, h.Interrupt)
	return true
}

// Interrupt makes a receiver that reads directly look at the queue.
func (h *Handoff) Interrupt() {
	if src := h.inRead.Load(); src != nil {
		src.conn.InterruptRead()
	}
}

// returnReader gives src back to a reader goroutine.
func (h *Handoff) returnReader(src *Source) {
	if h.assigned.CompareAndSwap(src, nil) {
		src.conn.ResumeReader()
	}
}

// watchReader starts the timer that finds a connection without a reader. The caller must
// hold mu.
func (h *Handoff) watchReader() {
	if h.watching || h.assigned.Load() == nil {
		return
	}
	h.watching = true
	h.lastVisits = h.visits
	if h.timer == nil {
		h.timer = time.AfterFunc(directReadTimeout, h.checkReader)
	} else {
		h.timer.Reset(directReadTimeout)
	}
}

// checkReader gives the connection back to a goroutine if no receiver has read it since
// watchReader.
func (h *Handoff) checkReader() {
	h.mu.Lock()
	src := h.assigned.Load()
	h.watching = false
	left := src != nil && h.inRead.Load() == nil && h.lastVisits == h.visits
	switch {
	case left:
		h.assigned.Store(nil)
		h.candidate.Store(nil) // back off before the next attempt
	case src != nil && h.inRead.Load() == nil:
		h.watchReader()
	}
	h.mu.Unlock()
	if left {
		src.conn.ResumeReader()
	}
}
