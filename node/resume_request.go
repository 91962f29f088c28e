package node

import (
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// canResume reports whether this node may ask p to resume the session over a new mailbox. The
// mailbox before it broke, or leads to an address that p has left. p decides, see
// acceptResume. On direct paths, another port means another process, which cannot resume.
func (p *peer) canResume(before *mailbox) bool {
	if !p.visible() || before.token == 0 || p.recv.token == 0 {
		return false
	}
	portsAreComparable := p.route().Path == Direct && p.box.path == Direct
	return !portsAreComparable || before.port() == p.box.remote.Port()
}

// resumeSession asks p to resume the session over its new mailbox, and repeats the messages
// that p may not have read. If p declines, it ignores everything on this mailbox until the
// next HELLO, so no message can end up in the wrong session.
func (e *Engine) resumeSession(now mono.Time, p *peer, before *mailbox, local netip.AddrPort, fx *Effects) {
	b := p.box
	b.sendState, b.up = before.sendState, true
	b.countResume(now, before, &e.cfg)
	b.resumePending, p.live.mailboxSuspectAt = true, mono.Never
	p.profile.endpoint = e.shownEndpoint(p)
	lastResumeFailed := p.live.lastHeard < p.hello.last
	p.phase, p.hello.last, p.due.reconnect = phaseEntered, now, mono.Never
	again := e.unackedMsgs(b)
	t := e.sessionInfo(p)
	t.resumes, t.sent, t.resent = true, b.sent, int64(len(again))
	if grace := e.answerGrace(p); p.live.openPings > 0 && now.Sub(p.live.lastHeard) >= grace && now.Sub(p.oldestPingAt()) >= grace {
		t.unanswered = 1
	}
	asked := p.live.openPings > 0
	p.live.openPings, p.live.firstPingAt = 0, mono.Never
	e.sendHello(now, b, local, t, fx)
	for _, m := range again {
		e.queue(now, b, m, p.nextSeq(b), fx)
	}
	for _, el := range e.elections.sorted { // its ELECT may have been lost
		if slices.Contains(e.groups[el.group], p) && !slices.Contains(el.newMembers, p) {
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
			p.live.quietBeforePing = max(p.live.quietBeforePing, now.Sub(p.live.lastHeard))
		}
	}
}

// unackedMsgs returns the whispers and shouts that b's peer may not have read. It returns only
// the last ones: those with a copy, and as many as the queue has room for beside HELLO.
func (e *Engine) unackedMsgs(b *mailbox) (msgs []*zre.Msg) {
	l, spots, size := &e.cfg.Limits, b.copies.refs, 0
	if b.copies.end != b.sent {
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

// keepsCopies reports whether this node keeps copies of its messages to p, for unackedMsgs.
func (p *peer) keepsCopies() bool { return p.recv.token != 0 && p.canSend() && p.box.token != 0 }

// canResendAll reports whether there is a copy of every message that b's peer has not confirmed.
func (e *Engine) canResendAll(b *mailbox) bool {
	n := b.unacked()
	refs := b.copies.refs
	return n == 0 || b.copies.end == b.sent && n <= len(refs) && e.resendBuffer.has(refs[len(refs)-n])
}
