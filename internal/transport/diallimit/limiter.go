// Package diallimit limits how many dials run concurrently, and starts the waiting ones in order.
package diallimit

import "sync"

// Limiter starts dials in the order in which they are submitted. Urgent ones go
// first: a peer that has connected to this node has sent HELLO, and starts again if the
// answer is late.
type Limiter struct {
	mu     sync.Mutex
	free   int        // guarded by mu
	urgent []*Request // guarded by mu
	queue  []*Request // guarded by mu; includes the urgent ones
}

// New returns a Limiter that runs up to slots dials concurrently.
func New(slots int) *Limiter { return &Limiter{free: slots} }

// Request is a dial that waits or runs.
type Request struct {
	start func(*Request)

	// Guarded by Limiter.mu.
	started   bool // it has begun, or was canceled
	holdsSlot bool // it counts against the limit
	urgent    bool
}

// Submit calls begin in a new goroutine when it is the turn of the dial; requests that
// wait need no goroutine. begin must call done. A nil Limiter has no limit.
func (l *Limiter) Submit(begin func(*Request)) *Request {
	r := &Request{start: begin}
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
func (l *Limiter) Prioritize(r *Request) {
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
func (l *Limiter) Cancel(r *Request) bool {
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
func (l *Limiter) Done(r *Request) {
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
func (l *Limiter) startNext() {
	for _, list := range []*[]*Request{&l.urgent, &l.queue} {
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
