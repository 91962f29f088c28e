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
func (t *Limiter) Submit(begin func(*Request)) *Request {
	k := &Request{start: begin}
	if t == nil {
		k.started = true
		go begin(k)
		return k
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.queue = append(t.queue, k)
	t.startNext()
	return k
}

// Prioritize makes k urgent if it still waits. k may be nil.
func (t *Limiter) Prioritize(k *Request) {
	if t == nil || k == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if !k.started && !k.urgent {
		k.urgent = true
		t.urgent = append(t.urgent, k)
	}
}

// Cancel removes k from the queue. It reports false if k has begun.
func (t *Limiter) Cancel(k *Request) bool {
	if t == nil {
		return false
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	waited := !k.started
	k.started = true
	return waited
}

// Done frees the slot of k. Calling it again does nothing.
func (t *Limiter) Done(k *Request) {
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if k.holdsSlot {
		k.holdsSlot = false
		t.free++
		t.startNext()
	}
}

// startNext starts as many dials as there are free slots. The caller must hold mu.
func (t *Limiter) startNext() {
	for _, row := range []*[]*Request{&t.urgent, &t.queue} {
		for t.free > 0 && len(*row) > 0 {
			k := (*row)[0]
			(*row)[0] = nil // so that the request can be freed
			*row = (*row)[1:]
			if !k.started {
				k.started, k.holdsSlot = true, true
				t.free--
				go k.start(k)
			}
		}
	}
}
