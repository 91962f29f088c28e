package zyre

import (
	"sync"
	"time"
)

const (
	// maxDials limits the concurrent dials of all nodes in this process. Without it, when many
	// nodes on one host discover each other together, thousands of simultaneous handshakes would
	// all time out and be retried.
	maxDials = 32
	// dialSlotTimeout is how long a dial can delay the next one: an unresponsive peer delays
	// no other dial for longer.
	dialSlotTimeout = 50 * time.Millisecond
)

// processDials limits the dials of this process.
var processDials = dialLimiter{free: maxDials}

// dialLimiter starts dials in the order in which they are submitted. Urgent ones go
// first: a peer that has connected to this node has sent HELLO, and starts again if the
// answer is late.
type dialLimiter struct {
	mu     sync.Mutex
	free   int            // guarded by mu
	urgent []*dialRequest // guarded by mu
	queue  []*dialRequest // guarded by mu; includes the urgent ones
}

// dialRequest is a dial that waits or runs.
type dialRequest struct {
	start func(*dialRequest)

	// Guarded by dialLimiter.mu.
	started   bool // it has begun, or was canceled
	holdsSlot bool // it counts against the limit
	urgent    bool
}

// submit calls begin in a new goroutine when it is the turn of the dial; requests that
// wait need no goroutine. begin must call done. A nil dialLimiter has no limit.
func (t *dialLimiter) submit(begin func(*dialRequest)) *dialRequest {
	k := &dialRequest{start: begin}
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

// prioritize makes k urgent if it still waits. k may be nil.
func (t *dialLimiter) prioritize(k *dialRequest) {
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

// cancel removes k from the queue. It reports false if k has begun.
func (t *dialLimiter) cancel(k *dialRequest) bool {
	if t == nil {
		return false
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	waited := !k.started
	k.started = true
	return waited
}

// done frees the slot of k. Calling it again does nothing.
func (t *dialLimiter) done(k *dialRequest) {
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
func (t *dialLimiter) startNext() {
	for _, row := range []*[]*dialRequest{&t.urgent, &t.queue} {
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

// contact is the driver's state for another node before their session begins. A dial is urgent if
// its peer has connected to this node: see dialLimiter.
type contact struct {
	inbound int          // connections to our inbox
	dial    *dialRequest // this node's dial, if it waits or has just begun
	cipher  string       // of the latest connection to our inbox; empty without one
}

// contacts has a contact for each ID that another node announces, and no empty ones. All
// methods need Node.mu.
type contacts map[ID]contact

// connected records a connection from id, and returns this node's dial of id, for which
// that node waits.
func (m contacts) connected(id ID, cipher string) *dialRequest {
	it := m[id]
	it.inbound++
	it.cipher = cipher
	m[id] = it
	return it.dial
}

// disconnected records the end of a connection from id.
func (m contacts) disconnected(id ID) {
	it := m[id]
	it.inbound--
	if it.inbound == 0 {
		it.cipher = ""
	}
	m.set(id, it)
}

// dialing records that k dials id, or with nil that the dial has begun. It reports
// whether id has connected to this node.
func (m contacts) dialing(id ID, k *dialRequest) (called bool) {
	it := m[id]
	it.dial = k
	m.set(id, it)
	return it.inbound > 0
}

func (m contacts) set(id ID, it contact) {
	if it == (contact{}) {
		delete(m, id)
	} else {
		m[id] = it
	}
}
