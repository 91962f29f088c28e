package node

// sendState tracks the messages sent to a peer in one session. It is preserved when the session resumes.
type sendState struct {
	token uint64 // 0 if the peer was not sent one: see sessionInfo
	// The number of whispers and shouts sent, sent before the unanswered PING, and
	// confirmed to be read.
	sent, sentAtPing, acked int64
	copies                  copyList
	futile                  futileResumes
	unconfirmedBytes        int64 // written since everything was last confirmed
}

// reset clears the send state after the session has ended.
func (f *sendState) reset() {
	f.acked, f.sentAtPing, f.copies.refs = f.sent, f.sent, nil
	f.futile = futileResumes{}
}

// ack records that the peer has read n whispers and shouts.
func (f *sendState) ack(n int64) {
	if min(n, f.sent) > f.acked {
		f.futile = futileResumes{}
	}
	f.acked = max(f.acked, min(n, f.sent))
	if f.acked == f.sent {
		f.copies.refs = nil
		f.unconfirmedBytes = 0
	}
}

// unacked returns how many whispers and shouts may not have arrived.
func (b *mailbox) unacked() int {
	if b == nil {
		return 0
	}
	return int(b.sent - b.acked)
}
