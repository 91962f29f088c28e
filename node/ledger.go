package node

// ledger counts the whispers and shouts that this node sends to a peer in one session. When the session
// resumes, the new mailbox takes over the ledger, so the counts continue, whereas ZRE sequence numbers
// restart on each connection. The peer's counterpart is recvState.received.
//
// Invariants: acked ≤ sent, and sentAtPing ≤ sent.
type ledger struct {
	// token is a random number that identifies our direction of the session. A request to resume must
	// quote it. It is 0 for a third-party peer, which cannot resume.
	token uint64

	sent       int64 // messages queued; resending one does not count again
	acked      int64 // how many of them the peer is known to have received
	sentAtPing int64 // sent when the oldest unanswered PING was queued; its answer acknowledges that many

	unackedBytes int64         // bytes written since acked last equaled sent
	copies       copyList      // where Engine.resendBuffer has copies of the last messages
	futile       futileResumes // resumes since acked last grew
}

// writeOffUnacked forgets the unacknowledged messages, after EXIT has reported them as lost.
func (l *ledger) writeOffUnacked() {
	l.acked = l.sent
	l.sentAtPing = l.sent
	l.copies.refs = nil
	l.futile = futileResumes{}
}

// ack records that the peer has received the first n messages.
func (l *ledger) ack(n int64) {
	n = min(n, l.sent) // n comes from the peer
	if n > l.acked {
		l.acked = n
		l.futile = futileResumes{}
	}
	if l.acked == l.sent {
		l.copies.refs = nil
		l.unackedBytes = 0
	}
}

// hasCopyOfLast reports whether copies extends to the last message. It does not if that was too large.
func (l *ledger) hasCopyOfLast() bool { return l.copies.end == l.sent }

// unacked returns how many whispers and shouts may not have arrived. It is 0 if b is nil.
func (b *mailbox) unacked() int {
	if b == nil {
		return 0
	}
	return int(b.ledger.sent - b.ledger.acked)
}
