package zyre

import (
	"sync"

	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// deferredWork is the work that a call performs after unlocking mu, because it is slow or needs
// other locks. Its order does not matter.
type deferredWork struct {
	flush   []*peerConn
	notes   []node.Note
	beacons bool // send the queued beacons
	wake    bool // wake a receiver
	// finish is set when the engine has stopped, to shut the node down after the last beacons.
	finish bool
	gossip bool            // pass queued commands to the relay
	large  link.LargeWrite // a large whisper
	pause  func()          // waits for a subscription that is falling behind
}

func (a *deferredWork) isEmpty() bool {
	hasFlag := a.beacons || a.wake || a.finish || a.gossip || a.pause != nil
	return !hasFlag && len(a.flush) == 0 && len(a.notes) == 0 && a.large == (link.LargeWrite{})
}

var deferredWorks = sync.Pool{New: func() any { return new(deferredWork) }}

// flusher holds the connections that a background goroutine must flush. Guarded by Node.mu.
type flusher struct {
	unflushed []*peerConn
	flushing  bool // a goroutine flushes them
}

// flushLater marks w to be flushed when mu is unlocked.
func (n *Node) flushLater(w *peerConn) {
	if !w.flushQueued {
		w.flushQueued = true
		n.mu.deferred.flush = append(n.mu.deferred.flush, w)
	}
}

// flushedByCaller is how many connections a caller flushes itself. For a shout to more
// members, the caller leaves them to the flusher and returns: the shouts that follow then
// share its writes.
const flushedByCaller = 8

// unlock unlocks mu and does the deferred work.
func (n *Node) unlock() {
	a := n.mu.deferred
	if a.isEmpty() {
		n.mu.Unlock()
		return
	}
	n.mu.deferred = deferredWorks.Get().(*deferredWork)
	for _, w := range a.flush {
		w.flushQueued = false
	}
	if len(a.flush) > flushedByCaller {
		n.flushInBackground(a.flush)
		clear(a.flush)
		a.flush = a.flush[:0]
	}
	n.mu.Unlock()

	if a.wake {
		n.events.Wake()
	}
	for _, w := range a.flush {
		w.conn.Flush()
	}
	if a.beacons {
		n.sendBeacons()
	}
	if a.gossip {
		n.flushGossip()
	}
	if a.finish {
		go n.shutdown()
	}
	for i := range a.notes {
		n.logLimiter.write(&a.notes[i])
	}
	a.large.Flush()
	if a.pause != nil {
		a.pause()
	}
	clear(a.flush)
	clear(a.notes)
	*a = deferredWork{flush: a.flush[:0], notes: a.notes[:0]}
	deferredWorks.Put(a)
}

// flushInBackground gives links to a goroutine that flushes them, and exits when none is left. The
// caller must hold mu.
func (n *Node) flushInBackground(links []*peerConn) {
	for _, w := range links {
		if !w.inFlusher {
			w.inFlusher = true
			n.mu.flusher.unflushed = append(n.mu.flusher.unflushed, w)
		}
	}
	if !n.mu.flusher.flushing {
		n.mu.flusher.flushing = true
		n.life.work.Add(1)
		go n.runFlusher()
	}
}

// runFlusher flushes links until none is left.
func (n *Node) runFlusher() {
	defer n.life.work.Done()
	var batch []*peerConn
	for {
		clear(batch)
		n.mu.Lock()
		spare := batch[:0]
		batch = n.mu.flusher.unflushed
		n.mu.flusher.unflushed = spare
		for _, w := range batch {
			w.inFlusher = false
		}
		n.mu.flusher.flushing = len(batch) > 0
		n.mu.Unlock()
		if len(batch) == 0 {
			return
		}
		for _, w := range batch {
			w.conn.Flush()
		}
	}
}

// sendBeacons broadcasts the queued beacons in order: the leaving beacon must be the last one that
// peers receive.
func (n *Node) sendBeacons() {
	n.beacon.sendMu.Lock()
	defer n.beacon.sendMu.Unlock()
	n.mu.Lock()
	ports := n.mu.queuedBeacons
	n.mu.queuedBeacons = nil
	wantsLinkCopy := n.mu.wantsLinkCopy
	n.mu.wantsLinkCopy = false
	n.mu.Unlock()
	b := zre.Beacon{ID: n.id}
	if n.auth != nil {
		b.Secure = true
		b.Key = n.auth.cert.PublicKey()
	}
	if n.isLeaf {
		b = zre.Beacon{} // A leaf sends only requests, which identify nobody.
	}
	var buf [54]byte
	for i, port := range ports {
		b.Port = port
		if i == 0 && wantsLinkCopy {
			n.beacon.socket.SendToLink(b.Append(buf[:0]))
		} else {
			n.beacon.socket.Send(b.Append(buf[:0]))
		}
	}
}
