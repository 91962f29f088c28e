package budget

import "sync"

// Dials starts dials in the order in which they are submitted. Urgent ones go
// first: a peer that has connected to this node has sent HELLO, and starts again if the
// answer is late.
type Dials struct {
	mu     sync.Mutex
	free   int            // guarded by mu
	urgent []*DialRequest // guarded by mu
	queue  []*DialRequest // guarded by mu; includes the urgent ones
}

// NewDials returns a Dials that runs up to slots dials concurrently.
func NewDials(slots int) *Dials { return &Dials{free: slots} }

// DialRequest is a dial that waits or runs.
type DialRequest struct {
	start func(*DialRequest)

	// Guarded by Dials.mu.
	started   bool // it has begun, or was canceled
	holdsSlot bool // it counts against the limit
	urgent    bool
}

// Submit calls begin in a new goroutine when it is the turn of the dial; requests that
// wait need no goroutine. begin must call done. A nil Dials has no limit.
func (l *Dials) Submit(begin func(*DialRequest)) *DialRequest {
	r := &DialRequest{start: begin}
	if l == nil {
		r.started = true
		go begin(r)
		return r
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.queue = append(l.queue, r)
	l.startNext()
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

// Done frees the slot of r. Calling it again does nothing.
func (l *Dials) Done(r *DialRequest) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if r.holdsSlot {
		r.holdsSlot = false
		l.free++
		l.startNext()
	}
}

// startNext starts as many dials as there are free slots. The caller must hold mu.
func (l *Dials) startNext() {
	for _, list := range []*[]*DialRequest{&l.urgent, &l.queue} {
		for l.free > 0 && len(*list) > 0 {
			r := (*list)[0]
			(*list)[0] = nil // so that the request can be freed
			*list = (*list)[1:]
			if !r.started {
				r.started = true
				r.holdsSlot = true
				l.free--
				go r.start(r)
			}
		}
	}
}
