package zyre

import "github.com/zyremesh/go-zyre/internal/zyre/eventqueue"

const (
	// directReadAfter is the number of consecutive reads of one connection that a
	// receiver must have waited for before it reads that connection itself.
	directReadAfter = 32
	// directReadRetry is the number of reads after which the connection is offered again,
	// if the receiver stopped reading it.
	directReadRetry = 4096
)

// readTracker finds the connection that is worth reading directly. Guarded by
// Node.mu.
type readTracker struct {
	hotConn      *peerConn           // the connection that a receiver waited for last
	hotTarget    *eventqueue.Handoff // that of the receiver's queue
	hotReads     int                 // number of consecutive reads that it waited for
	reader       *peerConn           // the connection whose messages the engine handles now; nil for other inputs
	isUnanswered bool                // a read has brought a single event, whose reply has not been written: see IsReplying

	// What subscriptions have been given during the current call of Node.deliver.
	publications int
	subscriber   *eventqueue.Handoff // that of the last subscription
	isAwaited    bool                // it had a sleeping reader
}

// noteDelivery is like noteRead, for any events of the engine. isSingle means that there was one.
//
// A subscription may read a connection only as long as each read brings one message for it alone. A burst
// is faster on two threads, and messages for others should not wait for this subscriber. It also cannot
// wait for room in the event queue, so it must not read while that is full.
func (n *Node) noteDelivery(isSingle, awaited bool) {
	r := &n.mu.reads
	target := &n.events.Handoff
	if isSingle && r.publications == 1 && !n.events.IsFull() {
		target = r.subscriber
		awaited = r.isAwaited
	}
	r.isUnanswered = isSingle && r.reader != nil
	r.publications = 0
	r.subscriber = nil
	n.noteRead(r.reader, target, awaited)
}

// noteRead records that a read of w brought something for target, or with nil that another input did,
// and whether a receiver slept until then. The caller must hold n.mu.
func (n *Node) noteRead(w *peerConn, target *eventqueue.Handoff, awaited bool) {
	r := &n.mu.reads
	if w != nil {
		w.source.SetTarget(target)
	}
	isSame := w != nil && w == r.hotConn && target == r.hotTarget
	if isSame && (awaited || w.source.IsReadByReceiver()) {
		r.hotReads++
		if r.hotReads%directReadRetry == directReadAfter {
			target.Nominate(&w.source)
		}
		return
	}
	if r.hotReads >= directReadAfter {
		r.hotTarget.Nominate(nil)
	}
	r.hotConn = w
	r.hotTarget = target
	r.hotReads = 0
}

// noteBurst records that a read of w brought many messages. A stream is faster if one goroutine reads
// while another receives. The caller must hold n.mu.
func (n *Node) noteBurst(w *peerConn) {
	w.source.SetTarget(nil)
	n.noteRead(nil, nil, false)
}

// IsReplying tells the connection to write at once. The caller must hold n.mu.
func (w *peerConn) IsReplying() bool {
	r := &w.n.mu.reads
	was := r.isUnanswered
	r.isUnanswered = false
	return was
}

// Relieves implements link.Relief. It reports whether a receiver should read w.
func (w *peerConn) Relieves() bool { return w.source.IsWanted() }

// Vacant implements link.Relief. It offers w to receivers, or resumes its reader.
func (w *peerConn) Vacant() { w.source.Offer(w.conn) }
