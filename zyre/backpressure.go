package zyre

import (
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/node"
)

const (
	// progressInterval is how often a paused connection checks whether the application has
	// received an event.
	progressInterval = 250 * time.Millisecond

	// unreadWarnDelay is how long a connection is paused without progress before the node logs it.
	unreadWarnDelay = time.Second

	// While the queue is full and the application makes progress, each connection may still add
	// quietMsgs messages or quietBytes bytes per progressInterval. Otherwise one whisper of a quiet
	// peer would block its calls and leases until the backlog of a busy peer has been received.
	quietMsgs  = 32
	quietBytes = 32 << 10
	// Those messages may exceed the limits of the queue by 1/quietShare.
	quietShare = 4
)

// progressMeter detects whether the application is receiving events. Receivers only pay for an
// atomic load, except for the first event after each sample.
type progressMeter struct {
	counted atomic.Bool // an event was counted since the last sample
	count   atomic.Uint64
}

// tick records that the application has received an event.
func (m *progressMeter) tick() {
	if !m.counted.Load() {
		m.counted.Store(true)
		m.count.Add(1)
	}
}

// sample returns a number that is larger in later samples if an event was received in between.
func (m *progressMeter) sample() uint64 {
	count := m.count.Load()
	m.counted.Store(false)
	return count
}

// throttle is the backpressure state of one connection. Only its reader uses it.
type throttle struct {
	progress uint64 // the last sample of the progressMeter

	// The amount that the connection may still add to a full queue, and when that allowance was last refilled.
	msgs, bytes int
	refilledAt  time.Time
}

// advance reports whether the application has received an event since the last call, and refills
// the allowance if so.
func (t *throttle) advance(m *progressMeter, now time.Time) bool {
	progress := m.sample()
	if progress == t.progress {
		return false
	}
	t.progress = progress
	if now.Sub(t.refilledAt) >= progressInterval {
		t.msgs = quietMsgs
		t.bytes = quietBytes
		t.refilledAt = now
	}
	return true
}

// spend takes messages from the allowance, and reports whether they may be added to the full queue.
func (t *throttle) spend(q *eventQueue, msgs, bytes int) bool {
	if msgs > t.msgs || bytes > t.bytes || !q.hasReserve(msgs, bytes) {
		return false
	}
	t.msgs -= msgs
	t.bytes -= bytes
	return true
}

// awaitRoom pauses the connection until the application's queue accepts msgs messages with bytes of
// content. Meanwhile the engine does not consider the peer silent, and reports the application's
// progress to it.
func (w *peerConn) awaitRoom(msgs, bytes int) {
	n := w.n.Get()
	q := n.events
	if !q.full.Load() || w.readDirect {
		return // a receiver that reads the connection cannot wait for itself
	}
	activeAt := time.Now()
	progressed := w.throttle.advance(&q.progress, activeAt)
	if w.throttle.spend(q, msgs, bytes) || w.readOnCredit(msgs, bytes, false) {
		return
	}
	n.mu.Lock()
	n.stepLocked(&node.Paused{Link: w.link, On: true})
	ended := w.ended()
	n.unlock()
	defer n.step(&node.Paused{Link: w.link})

	ticker := time.NewTicker(progressInterval)
	defer ticker.Stop()
	for warned := false; ; {
		now := time.Now()
		if progressed {
			activeAt = now
			n.step(&node.Consumed{Link: w.link})
		} else if !warned && now.Sub(activeAt) >= unreadWarnDelay {
			warned = true
			n.noteUnread()
		}
		if w.throttle.spend(q, msgs, bytes) || q.waitRoom(ended, n.life.stopped, ticker.C) {
			return
		}
		progressed = w.throttle.advance(&q.progress, time.Now())
		if w.readOnCredit(msgs, bytes, progressed) {
			return
		}
		q.reopen()
	}
}

// noteUnread logs why the node reads nothing from its peers.
func (n *Node) noteUnread() {
	events, _ := n.events.size()
	n.logLimiter.writeAt(slog.LevelWarn, &node.Note{
		Text: "the node has stopped reading from peers, because the application is not receiving its events",
		Info: fmt.Sprintf("%d events are queued: call Recv more often, or set Config.Discard if the program needs none", events),
	})
}

// waitRoom blocks while the queue is full, or until ended or stopped is closed. It returns false if
// timeout fires first.
func (q *eventQueue) waitRoom(ended, stopped <-chan struct{}, timeout <-chan time.Time) bool {
	q.mu.Lock()
	if !q.full.Load() {
		q.mu.Unlock()
		return true
	}
	if q.room == nil {
		q.room = make(chan struct{})
	}
	room := q.room
	q.mu.Unlock()
	// All paused connections resume, even if the first one fills the queue again. Otherwise a busy
	// peer could starve the others.
	select {
	case <-room:
	case <-ended:
	case <-stopped:
	case <-timeout:
		return false
	}
	return true
}

// reopen resumes paused connections if the queue is below its limits. Waiting until it is half
// empty saves wake-ups for a fast application, but takes too long for a slow one.
func (q *eventQueue) reopen() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.msgs < q.maxMsgs && q.bytes < q.maxBytes {
		q.resumeReaders()
	}
}

// resumeReaders marks the queue as not full. The caller must hold q.mu.
func (q *eventQueue) resumeReaders() {
	q.full.Store(false)
	if q.room != nil {
		close(q.room)
		q.room = nil
	}
}

// hasReserve reports whether messages fit into the space that is reserved for quiet peers.
func (q *eventQueue) hasReserve(msgs, bytes int) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	maxMsgs, maxBytes := q.configuredLimits()
	return q.msgs+msgs-q.maxMsgs <= maxMsgs/quietShare && q.bytes+bytes-q.maxBytes <= maxBytes/quietShare
}
