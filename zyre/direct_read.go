package zyre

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
	hotConn  *peerConn // the connection that a receiver waited for last
	hotReads int       // number of consecutive reads that it waited for
	reader   *peerConn // the connection whose messages the engine handles now; nil for other inputs
}

// noteRead records that a read of w brought events, or with nil that another input did,
// and whether a receiver waited for them. The caller must hold n.mu.
func (n *Node) noteRead(w *peerConn, awaited bool) {
	if w != nil && w == n.mu.reads.hotConn && awaited {
		n.mu.reads.hotReads++
		if n.mu.reads.hotReads%directReadRetry == directReadAfter {
			n.events.Nominate(&w.source)
		}
		return
	}
	if n.mu.reads.hotReads >= directReadAfter {
		n.events.Nominate(nil)
	}
	n.mu.reads.hotConn = w
	n.mu.reads.hotReads = 0
}

// Relieves implements link.Relief. It reports whether a receiver should read w.
func (w *peerConn) Relieves() bool { return w.n.Get().events.Wants(&w.source) }

// Vacant implements link.Relief. It offers w to receivers, or resumes its reader.
func (w *peerConn) Vacant() { w.n.Get().events.Offer(&w.source, w.conn) }
