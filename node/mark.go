package node

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/zre"
)

// A Mark is a position in the messages to one peer. [Engine.Confirm] reports whether the peer has
// received everything up to it. The engine keeps no reference to a mark.
type Mark struct {
	Peer zre.ID
	Name string

	peer    *peer
	outcome *sessionOutcome
	number  int64 // the value of ledger.sent that includes the last message

	// Messages of ShoutLatest get their number only when they leave held.
	held      *heldShouts // nil once they have
	heldUntil int         // the value of held.released that includes the last of them

	since mono.Time // when the wait began

	// For a peer that is not lossless.
	allowance time.Duration
	written   int64 // ledger.unackedBytes when the last message had left the queue; 0 until then
	ping      int   // for a third-party peer, mailbox.pingsSent after a PING that follows the last message; or 0
}

// sessionOutcome tells the marks of a session how it has ended.
type sessionOutcome struct {
	hasEnded  bool
	confirmed int64 // ledger.confirmed at the end
	lastOwn   int64 // ledger.lastOwn at the end
}

// isOwn reports whether the application has sent a message, as opposed to one of the library's layers.
func isOwn(content [][]byte) bool { return !naming.IsLayerMessage(content[0]) }

// noteOwn is called when a message has been added to sent.
func (l *ledger) noteOwn(content [][]byte, isUpkeep bool) {
	if isOwn(content) {
		l.lastOwn = l.sent
	}
	if !isUpkeep {
		l.lastAwaited = l.sent
	}
}

// noteOwnSeries is like noteOwn for several messages.
func (l *ledger) noteOwnSeries(messages [][][]byte, isUpkeep bool) {
	if !isUpkeep {
		l.lastAwaited = l.sent
	}
	for later := range len(messages) {
		if isOwn(messages[len(messages)-1-later]) {
			l.lastOwn = l.sent - int64(later)
			return
		}
	}
}

// confirmed returns how many messages count as received.
func (l *ledger) confirmed() int64 { return max(l.acked, l.ackedByTCP) }

// throughLastOwn returns how many of the held messages must be sent to include all of the application's.
func (h *heldShouts) throughLastOwn() int {
	n := h.len()
	for n > 0 && !isOwn(h.byKey[h.order[n-1]].Content) {
		n--
	}
	return n
}

// Marks returns a mark for each peer that has not confirmed all of the application's whispers and shouts.
// It ignores the messages of the library's layers, unless they have a WhisperTo.Batch.
func (e *Engine) Marks(now Time) (marks []*Mark) {
	for _, p := range e.peers.sorted {
		if !p.visible() || p.mailbox == nil || !p.owesConfirmation(p.mailbox) {
			continue
		}
		m := p.newMark(now, p.mailbox.ledger.lastOwn)
		if held := p.heldShouts.throughLastOwn(); held > 0 {
			m.held = p.heldShouts
			m.heldUntil = m.held.released + held
		}
		marks = append(marks, m)
	}
	return marks
}

// MarkWhisper returns a mark for the message that the last command, a successful WhisperTo, has queued.
func (e *Engine) MarkWhisper(now Time, to zre.ID) *Mark {
	p := e.peers.get(to)
	if p == nil || !p.visible() {
		return &Mark{Peer: to, outcome: &sessionOutcome{hasEnded: true}, number: 1}
	}
	return p.newMark(now, p.mailbox.ledger.sent)
}

func (p *peer) newMark(now mono.Time, number int64) *Mark {
	if p.outcome == nil {
		p.outcome = new(sessionOutcome)
	}
	return &Mark{Peer: p.id, Name: p.profile.name, peer: p, outcome: p.outcome, number: number, since: now, allowance: p.flushAllowance()}
}

// owesConfirmation reports whether p has not confirmed a message of the application. b has p's ledger.
func (p *peer) owesConfirmation(b *mailbox) bool {
	isUnconfirmed := b != nil && b.ledger.confirmed() < b.ledger.lastOwn
	return isUnconfirmed || p.heldShouts.throughLastOwn() > 0
}

// endMarks decides the marks of a session that ends. last has its ledger.
func (p *peer) endMarks(last *mailbox) {
	if p.outcome == nil {
		return
	}
	p.outcome.hasEnded = true
	if last != nil {
		p.outcome.confirmed = last.ledger.confirmed()
		p.outcome.lastOwn = last.ledger.lastOwn
	}
	p.outcome = nil
}

// isHeld reports whether a message before m still waits in heldShouts.
func (m *Mark) isHeld() bool { return m.held.len() > 0 && m.held.released < m.heldUntil }

// IsLost reports whether the session has ended before the peer confirmed the messages up to m.
func (m *Mark) IsLost() bool {
	if !m.outcome.hasEnded {
		return false
	}
	if m.held != nil {
		return m.isHeld() || m.outcome.confirmed < m.outcome.lastOwn
	}
	return m.outcome.confirmed < m.number
}

// Confirm asks the peer to confirm the messages up to m, unless it has already been asked. Call it after
// each Step, and several times a second, until isDecided is true. isLost then means that the session has
// ended first, that the peer has stopped reading, or that a peer whose session cannot resume has timed out
// as it would in StopNode with Flush.
//
// unconfirmed may be nil. Otherwise, it returns the bytes on a link that TCP has not acknowledged, which
// decide for a third-party peer that has never answered a PING.
func (e *Engine) Confirm(now Time, m *Mark, unconfirmed func(Link) int, fx *Effects) (isDecided, isLost bool) {
	if m.outcome.hasEnded {
		return true, m.IsLost()
	}
	p := m.peer
	l := &p.mailbox.ledger
	if m.held != nil && !m.isHeld() {
		m.held = nil
		m.number = l.lastOwn
	}
	if m.held == nil && unconfirmed != nil && p.seemsToLackPing(now, e.cfg) && m.hasReachedHost(unconfirmed) {
		l.ackedByTCP = max(l.ackedByTCP, m.number)
	}
	if m.held == nil && !p.profile.isGoZyre && m.isPingAnswered() {
		p.acknowledged(now, m.number, e.cfg)
	}
	switch {
	case m.held == nil && l.confirmed() >= m.number:
		return true, false
	case !p.isLossless() && now >= p.giveUpAt(m.since, m.allowance, e.cfg), p.hasStoppedReading(now, m.since, e.cfg):
		return true, true
	case m.held != nil || !p.canSend() || !p.doesPingConfirm():
	case p.profile.isGoZyre:
		e.pingOnce(now, p, fx) // its answer does not wait for ackDelay
	case m.ping == 0:
		m.ping = p.mailbox.pingsSent + 1
		e.ping(now, p, fx)
	}
	return false, false
}

// isPingAnswered reports whether a third-party peer has answered a PING that follows m. The ledger knows only
// the position of the first unanswered PING, and a busy peer may never catch up with all of them.
func (m *Mark) isPingAnswered() bool {
	b := m.peer.mailbox
	if m.ping == 0 && b.ledger.sentAtLastPing >= m.number {
		m.ping = b.pingsSent
	}
	return m.ping > 0 && b.pingsSent-m.peer.pings.unanswered >= m.ping
}

// HasStoppedReading reports whether the peer of a lossless session has been reachable for Config.SlowPeer
// after since, without any progress. Its session does not end then, unless our queue has stalled too. To
// notice outages, HasStoppedReading must be called several times a second.
func (e *Engine) HasStoppedReading(now Time, id zre.ID, since Time) bool {
	p := e.peers.get(id)
	return p != nil && p.visible() && p.hasStoppedReading(now, since, e.cfg)
}

func (p *peer) hasStoppedReading(now, since mono.Time, cfg *Config) bool {
	b := p.mailbox
	if !p.isLossless() {
		return false
	}
	reachedAt := p.liveness.lastHeard
	isOutage := !p.isConnected() || p.liveness.state != StateReady
	if b.unacked() > 0 {
		reachedAt = b.ackReportedAt
		isOutage = isOutage || p.isUnreachable(now)
	}
	if isOutage {
		b.ledger.outageSeenAt = now
	}
	progressAt := max(since, b.ledger.outageSeenAt, b.ledger.progressAt, b.progressReportedAt, b.readingReportedAt)
	return reachedAt >= progressAt.Add(cfg.SlowPeer)
}

// hasReachedHost reports whether TCP has acknowledged the messages up to m. Later ones may be in flight.
func (m *Mark) hasReachedHost(unconfirmed func(Link) int) bool {
	b := m.peer.mailbox
	if !b.open || b.ledger.sent-int64(b.queue.contentMsgs()) < m.number {
		return false
	}
	if m.written == 0 {
		m.written = b.ledger.unackedBytes
	}
	return int64(unconfirmed(b.link)) <= b.ledger.unackedBytes-m.written
}
