package eventqueue

import (
	"sync/atomic"
	"time"
)

const (
	// ProgressInterval is how often a paused connection checks whether the application has
	// received an event.
	ProgressInterval = 250 * time.Millisecond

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

// NoteProgress records that the application has processed an event.
func (q *Queue) NoteProgress() { q.progress.tick() }

// Progress returns a number that is larger in later calls if the application has received an event
// in between.
func (q *Queue) Progress() uint64 { return q.progress.sample() }

// HasBeenRead reports whether the application has ever received an event.
func (q *Queue) HasBeenRead() bool { return q.progress.count.Load() > 0 }

// IsFull reports whether readers must wait for room before they add messages.
func (q *Queue) IsFull() bool { return q.full.Load() }

// Throttle is the backpressure state of one connection. Only its reader uses it.
type Throttle struct {
	progress uint64 // the last sample of the progressMeter

	// The amount that the connection may still add to a full queue, and when that allowance was last refilled.
	msgs, bytes int
	refilledAt  time.Time
}

// NewThrottle returns the Throttle of a new connection, which has no allowance yet.
func (q *Queue) NewThrottle() Throttle { return Throttle{progress: q.progress.sample()} }

// Advance reports whether the application has received an event since the last call, and refills
// the allowance if so.
func (t *Throttle) Advance(q *Queue, now time.Time) bool {
	progress := q.progress.sample()
	if progress == t.progress {
		return false
	}
	t.progress = progress
	if now.Sub(t.refilledAt) >= ProgressInterval {
		t.msgs = quietMsgs
		t.bytes = quietBytes
		t.refilledAt = now
	}
	return true
}

// Spend takes messages from the allowance, and reports whether they may be added to the full queue.
func (t *Throttle) Spend(q *Queue, msgs, bytes int) bool {
	if msgs > t.msgs || bytes > t.bytes || !q.hasReserve(msgs, bytes) {
		return false
	}
	t.msgs -= msgs
	t.bytes -= bytes
	return true
}

// WaitRoom blocks while the queue is full, or until ended or stopped is closed. It returns false if
// timeout fires first.
func (q *Queue) WaitRoom(ended, stopped <-chan struct{}, timeout <-chan time.Time) bool {
	q.mu.Lock()
	if !q.full.Load() {
		q.mu.Unlock()
		return true
	}
	room := q.room.Next()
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

// Reopen resumes paused connections if the queue is below its limits. Waiting until it is half
// empty saves wake-ups for a fast application, but takes too long for a slow one.
func (q *Queue) Reopen() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.msgs < q.maxMsgs && q.bytes < q.maxBytes {
		q.resumeReaders()
	}
}

// resumeReaders marks the queue as not full. The caller must hold q.mu.
func (q *Queue) resumeReaders() {
	q.full.Store(false)
	q.room.Broadcast()
}

// hasReserve reports whether messages fit into the space that is reserved for quiet peers.
func (q *Queue) hasReserve(msgs, bytes int) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	maxMsgs, maxBytes := q.configuredLimits()
	return q.msgs+msgs-q.maxMsgs <= maxMsgs/quietShare && q.bytes+bytes-q.maxBytes <= maxBytes/quietShare
}
