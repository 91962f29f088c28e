package node

import (
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// This file is the sender's side of resuming a session. resume_accept.go is the receiver's side, and
// session.go has an overview.

// canResume reports whether we may ask p to resume the session on p.mailbox, which has just connected
// in place of previous. It does not check whether messages are missing: only the peer knows that.
func (p *peer) canResume(previous *mailbox) bool {
	if !p.visible() {
		return false // there is no session, and previous may be nil
	}
	bothSupportIt := previous.ledger.token != 0 && p.recv.token != 0
	if !bothSupportIt {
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
	b.ledger = previous.ledger
	b.countResume(now, previous, &e.cfg)
	e.totals.resumed++
	b.open = true
	b.awaitsResumeAck = true
	p.session = sessionOpen
	p.deadlines.resume = mono.Never
	p.liveness.mailboxSuspectSince = mono.Never
	p.hello.sentAt = now
	p.profile.endpoint = e.shownEndpoint(p)

	e.sendResumeHello(now, p, local, fx)
	p.pings.setUnanswered(0) // they were sent on the previous mailbox
	e.markActive(p, mono.Never)

	// Only whispers and shouts are resent. HELLO replaces lost JOINs and LEAVEs, and the rest of the
	// engine's messages are repeated from their current state.
	e.repeatCandidacies(p)
	e.mailboxOpened(now, p, fx)
	e.queueIntroduction(p)
	e.sendAck(now, p, fx) // p may have asked to resume its own direction while we could not answer
	if wasAwaitingPingOK && p.canSend() {
		e.ping(now, p, fx)
		if !heardSinceLastHello {
			// The last resume did not help. If each PING restarted the silence, a peer with which only
			// handshakes work would never expire.
			p.pings.silenceBefore = max(p.pings.silenceBefore, now.Sub(p.liveness.lastHeard))
		}
	}
}

// sendResumeHello queues the HELLO that asks to resume, followed by the messages that can be resent.
func (e *Engine) sendResumeHello(now mono.Time, p *peer, local netip.AddrPort, fx *Effects) {
	b := p.mailbox
	resend := e.resendableMsgs(b)
	grace := e.answerGrace(p)

	info := e.sessionInfo(p)
	info.resumes = true
	info.sent = b.ledger.sent
	info.resent = int64(len(resend))
	info.hearsNothing = p.pings.isOverdue(now, grace) && p.isSilentFor(now, grace)
	e.sendHello(now, b, local, info, fx)
	e.totals.retransmitted += uint64(len(resend))
	for _, m := range resend {
		e.queue(now, b, m, p.nextSeq(b), fx)
	}
}

// resendableMsgs returns the unacknowledged whispers and shouts of b that can be resent, oldest first.
// They are the most recent ones, without a gap. An older one is left out if it has no copy, or if the
// queue has no room for it. The resume still succeeds if the peer has received those.
func (e *Engine) resendableMsgs(b *mailbox) (msgs []*zre.Msg) {
	if !b.ledger.hasCopyOfLast() {
		return nil
	}
	limits := &e.cfg.Limits
	refs := b.ledger.copies.refs
	count := min(len(refs), b.unacked(), limits.QueueMsgs-1) // HELLO needs one place in the queue
	bytes := 0
	for _, ref := range slices.Backward(refs[len(refs)-count:]) {
		if !e.resendBuffer.has(ref) {
			break
		}
		m := e.resendBuffer.get(ref)
		bytes += contentSize(m.Content) + headerAllowance
		if bytes > limits.QueueBytes {
			break
		}
		msgs = append(msgs, m)
	}
	slices.Reverse(msgs)
	return msgs
}

// canResendAll reports whether there is a copy of every unacknowledged message of b.
func (e *Engine) canResendAll(b *mailbox) bool {
	unacked := b.unacked()
	if unacked == 0 {
		return true
	}
	refs := b.ledger.copies.refs
	hasAllRefs := b.ledger.hasCopyOfLast() && unacked <= len(refs)
	return hasAllRefs && e.resendBuffer.has(refs[len(refs)-unacked]) // the oldest copy is overwritten first
}

// keepsCopies reports whether we copy our messages to p, which is useful only if the session can resume.
func (p *peer) keepsCopies() bool {
	return p.recv.token != 0 && p.canSend() && p.mailbox.ledger.token != 0
}
