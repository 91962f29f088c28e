package budget

import (
	"sync"
	"time"
)

const (
	// minSlotTime is how long a dial can delay the next one, so that an unresponsive peer delays no other for longer.
	minSlotTime = 50 * time.Millisecond
	// A dial to this host may keep its slot slotTimeFactor times as long as recent ones took, up to maxSlotTime.
	// They are slow only if the CPU is overloaded, and starting more of them would make that worse.
	slotTimeFactor = 4
	maxSlotTime    = 2 * time.Second
	// recentDials is how long the duration of a dial says something about the load.
	recentDials = 10 * time.Second
)

// Dials starts dials in the order in which they are submitted. Urgent ones go
// first: a peer that has connected to this node has sent HELLO, and starts again if the
// answer is late.
type Dials struct {
	mu        sync.Mutex
	free      int            // guarded by mu
	urgent    []*DialRequest // guarded by mu
	queue     []*DialRequest // guarded by mu; includes the urgent ones
	localTime time.Duration  // guarded by mu; how long successful dials to this host have taken recently
	localAt   time.Time      // guarded by mu; when the last of them ended
}

// NewDials returns a Dials that runs up to slots dials concurrently.
func NewDials(slots int) *Dials { return &Dials{free: slots} }

// DialRequest is a dial that waits or runs.
type DialRequest struct {
	dial    func() (connected bool)
	isLocal bool // all its paths lead to this host

	// Guarded by Dials.mu.
	started   bool // it has begun, or was canceled
	holdsSlot bool // it counts against the limit
	urgent    bool
}

// Submit calls dial in another goroutine when it is its turn; requests that wait need no goroutine.
// A nil Dials has no limit.
func (l *Dials) Submit(isLocal bool, dial func() (connected bool)) *DialRequest {
	r := &DialRequest{dial: dial, isLocal: isLocal}
	if l == nil {
		r.started = true
		go dial()
		return r
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.queue = append(l.queue, r)
	if next := l.takeNext(); next != nil {
		go l.run(next)
	}
	return r
}

// Prioritize makes r urgent if it still waits. r may be nil.
func (l *Dials) Prioritize(r *DialRequest) {
	if l == nil || r == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if !r.started && !r.urgent {
		r.urgent = true
		l.urgent = append(l.urgent, r)
	}
}

// Cancel removes r from the queue. It reports false if r has begun.
func (l *Dials) Cancel(r *DialRequest) bool {
	if l == nil {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	waited := !r.started
	r.started = true
	return waited
}

// run runs r, and then the dials that inherit its slot. A handshake needs a deep stack, which they
// would otherwise each have to grow.
func (l *Dials) run(r *DialRequest) {
	for r != nil {
		current := r
		began := time.Now()
		late := time.AfterFunc(l.slotTime(r), func() { l.run(l.passSlot(current)) })
		if connected := r.dial(); connected && r.isLocal {
			l.noteLocal(time.Since(began))
		}
		late.Stop()
		r = l.passSlot(r)
	}
}

// slotTime returns how long r may keep its slot.
func (l *Dials) slotTime(r *DialRequest) time.Duration {
	if !r.isLocal {
		return minSlotTime
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if time.Since(l.localAt) > recentDials {
		l.localTime = 0
	}
	return min(max(slotTimeFactor*l.localTime, minSlotTime), maxSlotTime)
}

// noteLocal records how long a successful dial to this host took. The estimate rises at once, and falls slowly.
func (l *Dials) noteLocal(took time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.localTime = max(took, l.localTime-l.localTime/16)
	l.localAt = time.Now()
}

// passSlot frees the slot of r, if it still has one. It returns the dial that takes the slot, or nil.
func (l *Dials) passSlot(r *DialRequest) *DialRequest {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !r.holdsSlot {
		return nil
	}
	r.holdsSlot = false
	l.free++
	return l.takeNext()
}

// takeNext gives a free slot to the next dial, and returns that dial, or nil. The caller must hold mu.
func (l *Dials) takeNext() *DialRequest {
	for _, list := range []*[]*DialRequest{&l.urgent, &l.queue} {
		for l.free > 0 && len(*list) > 0 {
			r := (*list)[0]
			(*list)[0] = nil // so that the request can be freed
			*list = (*list)[1:]
			if !r.started {
				r.started = true
				r.holdsSlot = true
				l.free--
				return r
			}
		}
	}
	return nil
}
