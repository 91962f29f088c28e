package node

import (
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/node/backlog"
)

const (
	// maxInFlightBytes and maxInFlightMsgs limit the messages that a peer has not acknowledged, in addition
	// to the limits of its queue. They allow for the socket buffers at both ends.
	maxInFlightBytes = 8 << 20
	maxInFlightMsgs  = 256 << 10
)

// ledger counts and keeps the whispers and shouts that this node sends to a peer in one session. When the
// session resumes, the new mailbox takes over the ledger, so the counts continue, whereas ZRE sequence
// numbers restart on each connection. The peer's counterpart is recvState.received.
//
// Invariants: acked ≤ sent, sentAtPing ≤ sent, and kept.Len() ≤ sent.
type ledger struct {
	sent           int64     // messages accepted from the application; resending one does not count again
	acked          int64     // how many of them the peer is known to have received
	sentAtPing     int64     // sent when the oldest unanswered PING was queued; its answer acknowledges that many
	sentAtLastPing int64     // sent when the latest PING was queued
	progressAt     mono.Time // when acked last grew, or sent last exceeded it

	lastOwn      int64     // the value of sent that includes the application's last message: see mark.go
	lastAwaited  int64     // the same for the last message that is not upkeep: see WhisperTo.IsUpkeep
	ackedByTCP   int64     // how many have reached the host of a peer that does not answer PING
	outageSeenAt mono.Time // when hasStoppedReading last found the peer unreachable

	// kept holds the last messages of a lossless session: at least all that are unacknowledged. It is nil
	// if there are none. The connection writes from the same memory.
	kept *backlog.Log

	batches []batchMark // the unacknowledged whispers that contain several messages, oldest first

	unackedBytes int64         // bytes written since acked last equaled sent
	futile       futileResumes // resumes since acked last grew
	hasShouts    bool          // one of the sent messages was a shout: see answers.go
}

// takeLedger moves the ledger of previous to b, with the time of the last progress, which a flush depends
// on. The counts stay readable in previous.
func (b *mailbox) takeLedger(previous *mailbox) {
	taken := previous.ledger
	previous.ledger.kept = nil
	b.ledger = taken
	b.progressReportedAt = previous.progressReportedAt
	b.queue.bulkWrittenAt = previous.queue.bulkWrittenAt
}

// writeOffUnacked forgets the unacknowledged messages, after EXIT has reported them as lost.
func (l *ledger) writeOffUnacked() {
	l.acked = l.sent
	l.kept = nil
	l.batches = nil
	l.futile = futileResumes{}
}

// unacked returns how many whispers and shouts may not have arrived. It is 0 if b is nil.
func (b *mailbox) unacked() int {
	if b == nil {
		return 0
	}
	return int(b.ledger.sent - b.ledger.acked)
}

// acknowledged records that p has received the first n messages.
func (p *peer) acknowledged(now mono.Time, n int64, cfg *Config) {
	b := p.mailbox
	l := &b.ledger
	n = min(n, l.sent) // n comes from the peer
	if n > l.acked {
		if p.isLedgerFull(cfg) {
			b.credit.noteProgress()
		}
		l.acked = n
		l.releaseBatches()
		l.progressAt = now
		l.futile = futileResumes{}
	}
	if l.acked == l.sent {
		l.unackedBytes = 0
	}
	p.releaseKept()
}

// releaseKept frees the messages that are needed neither for resending nor by the connection. An
// acknowledgment alone is not enough: it may cover duplicates that are still queued, or be a lie.
func (p *peer) releaseKept() {
	b := p.mailbox
	if !b.open {
		return // the broken connection may still be writing
	}
	l := &b.ledger
	queued := b.queue.contentMsgs()
	l.kept = l.kept.KeepLast(max(b.unacked(), queued))
}

// isLedgerFull reports whether the next message to p must wait for an acknowledgment. Until then, a
// message of any size is admitted.
func (p *peer) isLedgerFull(cfg *Config) bool {
	b := p.mailbox
	msgs := b.unacked()
	bytes := b.ledger.kept.Size()
	if b.open {
		msgs -= maxInFlightMsgs
		bytes -= maxInFlightBytes
	}
	isOverLimit := msgs >= cfg.Limits.QueueMsgs || bytes >= cfg.Limits.QueueBytes
	isWaiting := b.unacked() > 0 || !b.open // without a connection, acknowledgments free nothing
	return isOverLimit && isWaiting && p.isLossless()
}

// log returns where to keep the next message.
func (l *ledger) log() *backlog.Log {
	if l.kept == nil {
		l.kept = backlog.New()
	}
	return l.kept
}
