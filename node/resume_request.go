package node

import (
	"net/netip"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// This file is the sender's side of resuming a session. resume_accept.go is the receiver's side, and
// session.go has an overview.

// canResume reports whether we may ask p to resume the session on p.mailbox, which has just connected
// in place of previous.
func (p *peer) canResume(previous *mailbox) bool {
	if !p.visible() {
		return false // there is no session, and previous may be nil
	}
	if !p.keepsMessages() {
		return false
	}
	// A process keeps its port, so another port means another process, which lacks the session's state.
	portsAreComparable := p.route().Path == Direct && p.mailbox.path == Direct
	return !portsAreComparable || previous.port() == p.mailbox.remote.Port()
}

// requestResume opens p.mailbox with a HELLO that asks to resume the session of previous, and resends
// what p may have missed. The session is open again without waiting for the answer. That is safe: if p
// declines, it delivers nothing from this mailbox, so no message can end up in the wrong session.
func (e *Engine) requestResume(now mono.Time, p *peer, previous *mailbox, local netip.AddrPort, fx *Effects) {
	heardSinceLastHello := p.liveness.lastHeard >= p.hello.sentAt
	wasAwaitingPingOK := p.pings.unanswered > 0

	b := p.mailbox
	b.takeLedger(previous)
	b.credit = noLimit
	b.ackAwaitedSince = now
	b.countResume(now, previous, e.cfg)
	if b.ledger.futile.count >= stallResumes {
		fx.Stalls = append(fx.Stalls, Stall{Peer: p.id})
	}
	e.totals.resumed++
	b.open = true
	b.awaitsResumeAck = true
	p.session = sessionOpen
	p.deadlines.mailboxLostAt = mono.Never
	p.departure.isReportedGone = false
	p.liveness.mailboxSuspectSince = mono.Never
	p.hello.sentAt = now
	p.liveness.noteHandshake(now)
	p.profile.endpoint = e.shownEndpoint(p)

	e.sendResumeHello(now, p, local, fx)
	p.pings.setUnanswered(0) // they were sent on the previous mailbox
	e.ticks.markActive(p, p.ackDeadline())

	// Only whispers and shouts are resent. HELLO replaces lost JOINs and LEAVEs, and the rest of the
	// engine's messages are repeated from their current state.
	e.elections.repeatCandidacies(p)
	e.mailboxOpened(now, p, fx)
	e.relay.queue(p)
	e.sendAck(now, p, fx) // p may have asked to resume its own direction while we could not answer
	if !p.canSend() {
		return
	}
	// No PING could be sent or scheduled while the mailbox was broken.
	if pingDue := p.pingDue(e.timing()); !wasAwaitingPingOK && now < pingDue {
		e.ticks.markActive(p, pingDue)
		return
	}
	e.ping(now, p, fx)
	if !heardSinceLastHello {
		// The last resume did not help. If each PING restarted the silence, a peer with which only
		// handshakes work would never expire.
		p.pings.silenceBefore = max(p.pings.silenceBefore, now.Sub(p.liveness.lastHeard))
	}
}

// sendResumeHello queues the HELLO that asks to resume, followed by the unacknowledged messages.
func (e *Engine) sendResumeHello(now mono.Time, p *peer, local netip.AddrPort, fx *Effects) {
	b := p.mailbox
	kept := b.ledger.kept
	resent := min(kept.Len(), b.unacked())
	grace := p.answerGrace(e.cfg)

	info := p.sessionInfo()
	info.resumes = true
	info.sent = b.ledger.sent
	info.resent = int64(resent)
	info.hearsNothing = p.pings.isOverdue(now, grace) && p.isSilentFor(now, grace)
	e.sendHello(now, b, local, info, fx)

	// The messages get new sequence numbers, and the previous connection may still be reading the old ones.
	b.ledger.kept = nil
	fx.reserve(resent)
	for m, body := range kept.Last(resent) {
		p.keepAndSend(now, m, body, e.cfg, &e.ticks, fx)
	}
	b.queue.exemptMsgs = b.queue.msgs
	b.queue.exemptBytes = b.queue.bytes
	e.totals.retransmitted += uint64(resent)
}

// keepsMessages reports whether we keep our messages to p, which is useful only if the session can resume.
func (p *peer) keepsMessages() bool { return p.isLossless() && p.token != 0 }
