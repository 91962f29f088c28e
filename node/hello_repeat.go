package node

import (
	"net/netip"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// helloDeadline returns when to repeat our HELLO to a peer that has not entered, or mono.Never.
func (p *peer) helloDeadline() mono.Time {
	if !p.canSend() || p.recv.helloReceived && !p.hello.unconfirmed || p.repeatsHello() {
		return mono.Never
	}
	return p.hello.sentAt.Add(p.scaledTimeout(p.hello.backoff, dialRoundTrips))
}

// repeatsHello reports whether a dial started by repeatHello is in progress.
func (p *peer) repeatsHello() bool { return p.replacement != nil && p.replacement.repeatsHello }

// repeatHello dials a peer again that has not answered our HELLO. The peer may just be slow, and
// may already have started the session. On first contact with a go-zyre node, the old mailbox
// therefore stays open until the new one is ready, and both HELLOs have the same token.
func (e *Engine) repeatHello(now mono.Time, p *peer, fx *Effects) {
	e.note(p.id, "peer does not answer HELLO", p.mailbox.remote.String(), fx)
	p.hello.backoff = min(2*p.hello.backoff, helloTimeoutMax)
	if eps := e.endpoints(p); p.atFirstContact() && p.replacement == nil && len(eps) > 0 {
		e.recordDial(now, p)
		p.hello.sentAt = now
		p.replacement = e.dialLink(now, eps, &outbound{peer: p}, fx)
		p.replacement.repeatsHello = true
		return
	}
	e.dropMailbox(p.mailbox, "no HELLO", fx)
	p.mailbox = nil
	p.pings.unanswered = 0
	p.requestDial(now)
}

// greetAgain sends the repeated HELLO over the new mailbox.
func (e *Engine) greetAgain(now mono.Time, p *peer, local netip.AddrPort, fx *Effects) {
	e.dropMailbox(p.mailbox, "no HELLO", fx)
	p.replacement.ledger.token = p.mailbox.ledger.token
	p.mailbox = p.replacement
	p.replacement = nil
	p.mailbox.open = true
	p.pings.unanswered = 0
	p.hello.unconfirmed = false
	p.hello.sentAt = now
	e.sendHello(now, p.mailbox, local, e.sessionInfo(p), fx)
	e.markActive(p, p.helloDeadline())
	e.mailboxOpened(now, p, fx)
}

// cancelRepeat cancels the dial started by repeatHello, if there is one.
func (e *Engine) cancelRepeat(p *peer, why string, fx *Effects) {
	if p.repeatsHello() {
		e.dropMailbox(p.replacement, why, fx)
		p.replacement = nil
	}
}

// isRepeat reports whether a HELLO repeats the one with which p has entered.
func (p *peer) isRepeat(t *sessionInfo, h *zre.Hello) bool {
	return p.visible() && t.token != 0 && t.token == p.recv.token && t.mailbox > p.recv.peerMailbox &&
		p.recv.received == 0 && !p.restarted(h)
}

// missedFirstHello reports whether a HELLO resumes a session from which this node has received
// nothing, and whose messages will all be resent. Such a HELLO can start that session.
func (p *peer) missedFirstHello(t *sessionInfo) bool {
	return p.atFirstContact() && p.mailbox.ledger.token == t.peerToken && t.sent == t.resent
}

// atFirstContact reports whether p runs this library, has been greeted, and has never sent HELLO.
func (p *peer) atFirstContact() bool {
	return p.phase == phaseKnown && p.canSend() && p.mailbox.ledger.token != 0 && p.recv.token == 0 && !p.recv.helloReceived
}
