package node

import (
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// canResume reports whether this node may ask p to resume the session over a new mailbox. The
// mailbox before it broke, or leads to an address that p has left. p decides, see
// handleResumeRequest. On direct paths, another port means another process, which cannot resume.
func (p *peer) canResume(before *mailbox) bool {
	if !p.visible() || before.ledger.token == 0 || p.recv.token == 0 {
		return false
	}
	portsAreComparable := p.route().Path == Direct && p.mailbox.path == Direct
	return !portsAreComparable || before.port() == p.mailbox.remote.Port()
}

// requestResume asks p to resume the session over its new mailbox, and repeats the messages
// that p may not have read. If p declines, it ignores everything on this mailbox until the
// next HELLO, so no message can end up in the wrong session.
func (e *Engine) requestResume(now mono.Time, p *peer, before *mailbox, local netip.AddrPort, fx *Effects) {
	b := p.mailbox
	b.ledger = before.ledger
	b.open = true
	b.countResume(now, before, &e.cfg)
	b.awaitsResumeAck = true
	p.liveness.mailboxSuspectSince = mono.Never
	p.profile.endpoint = e.shownEndpoint(p)
	lastResumeFailed := p.liveness.lastHeard < p.hello.sentAt
	p.phase = phaseEntered
	p.hello.sentAt = now
	p.deadlines.resume = mono.Never
	again := e.resendableMsgs(b)
	t := e.sessionInfo(p)
	t.resumes = true
	t.sent = b.ledger.sent
	t.resent = int64(len(again))
	if grace := e.answerGrace(p); p.pings.unanswered > 0 && now.Sub(p.liveness.lastHeard) >= grace && now.Sub(p.pings.oldestAt()) >= grace {
		t.unanswered = 1
	}
	asked := p.pings.unanswered > 0
	p.pings.unanswered = 0
	p.pings.firstAt = mono.Never
	e.sendHello(now, b, local, t, fx)
	for _, m := range again {
		e.queue(now, b, m, p.nextSeq(b), fx)
	}
	for _, el := range e.elections.sorted { // its ELECT may have been lost
		if slices.Contains(e.members[el.group], p) && !slices.Contains(el.newMembers, p) {
			el.newMembers = append(el.newMembers, p)
			e.elections.markDirty(el)
		}
	}
	e.markActive(p, mono.Never)
	e.mailboxOpened(now, p, fx)
	e.queueIntroduction(p)
	e.sendAck(now, p, fx)
	if asked && p.canSend() {
		e.ping(now, p, fx)
		if lastResumeFailed {
			// Otherwise each PING would restart the silence, and a peer with which only
			// handshakes work would never expire.
			p.pings.silenceBefore = max(p.pings.silenceBefore, now.Sub(p.liveness.lastHeard))
		}
	}
}

// resendableMsgs returns the whispers and shouts that b's peer may not have read. It returns only
// the last ones: those with a copy, and as many as the queue has room for beside HELLO.
func (e *Engine) resendableMsgs(b *mailbox) (msgs []*zre.Msg) {
	l := &e.cfg.Limits
	spots := b.ledger.copies.refs
	size := 0
	if b.ledger.copies.end != b.ledger.sent {
		return nil
	}
	for n := min(len(spots), b.unacked(), l.QueueMsgs-1); len(msgs) < n; {
		s := spots[len(spots)-1-len(msgs)]
		if !e.resendBuffer.has(s) {
			break
		}
		m := e.resendBuffer.get(s)
		if size += contentSize(m.Content) + headerAllowance; size > l.QueueBytes {
			break
		}
		msgs = append(msgs, m)
	}
	slices.Reverse(msgs)
	return msgs
}

// keepsCopies reports whether this node keeps copies of its messages to p, for resendableMsgs.
func (p *peer) keepsCopies() bool {
	return p.recv.token != 0 && p.canSend() && p.mailbox.ledger.token != 0
}

// canResendAll reports whether there is a copy of every message that b's peer has not confirmed.
func (e *Engine) canResendAll(b *mailbox) bool {
	n := b.unacked()
	refs := b.ledger.copies.refs
	return n == 0 || b.ledger.copies.end == b.ledger.sent && n <= len(refs) && e.resendBuffer.has(refs[len(refs)-n])
}
