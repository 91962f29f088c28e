package node

import (
	"net/netip"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// helloDeadline returns when to repeat our HELLO to a peer that has not entered, or mono.Never.
func (p *peer) helloDeadline() mono.Time {
	isAnswered := p.recv.helloReceived && !p.hello.unconfirmed
	if !p.canSend() || isAnswered || p.repeatsHello() {
		return mono.Never
	}
	return p.hello.sentAt.Add(p.retryTimeout(p.hello.backoff, dialRoundTrips))
}

// repeatsHello reports whether a dial started by repeatHello is in progress.
func (p *peer) repeatsHello() bool { return p.replacement != nil && p.replacement.repeatsHello }

// repeatHello dials a peer again that has not answered our HELLO. The peer may just be slow, and
// may already have started the session. On first contact with a go-zyre node, the old mailbox
// therefore stays open until the new one is ready, and both HELLOs have the same token.
func (e *Engine) repeatHello(now mono.Time, p *peer, fx *Effects) {
	fx.note(p.id, "peer does not answer HELLO", p.mailbox.remote.String())
	p.hello.backoff = min(2*p.hello.backoff, helloTimeoutMax)
	if eps := p.endpoints(e.statics); p.atFirstContact() && p.replacement == nil && len(eps) > 0 {
		p.hello.sentAt = now
		e.dialReplacement(now, p, eps, fx)
		p.replacement.repeatsHello = true
		return
	}
	e.links.dropMailbox(p.mailbox, "no HELLO", fx)
	p.mailbox = nil
	p.pings.unanswered = 0
	p.requestDial(now)
}

// greetAgain sends the repeated HELLO over the new mailbox.
func (e *Engine) greetAgain(now mono.Time, p *peer, local netip.AddrPort, fx *Effects) {
	e.links.dropMailbox(p.mailbox, "no HELLO", fx)
	p.replacement.ledger.token = p.mailbox.ledger.token
	p.promoteReplacement()
	p.mailbox.open = true
	p.pings.unanswered = 0
	p.hello.unconfirmed = false
	p.hello.sentAt = now
	e.sendHello(now, p.mailbox, local, p.sessionInfo(), fx)
	e.ticks.markActive(p, p.helloDeadline())
	e.mailboxOpened(now, p, fx)
}

// cancelRepeat cancels the dial started by repeatHello, if there is one.
func (t *linkTable) cancelRepeat(p *peer, why string, fx *Effects) {
	if p.repeatsHello() {
		t.dropReplacement(p, why, fx)
	}
}

// isRepeat reports whether a HELLO repeats the one with which p has entered.
func (p *peer) isRepeat(info *sessionInfo, h *zre.Hello) bool {
	return p.visible() && info.token != 0 && info.token == p.recv.token && info.mailbox > p.recv.peerMailbox &&
		p.recv.received == 0 && !p.restarted(h)
}

// missedFirstHello reports whether a HELLO resumes a session from which this node has received
// nothing, and whose messages will all be resent. Such a HELLO can start that session.
func (p *peer) missedFirstHello(info *sessionInfo) bool {
	return p.atFirstContact() && info.quotesOurToken(p) && info.notResent() == 0
}

// atFirstContact reports whether p runs go-zyre, has been greeted, and has never sent HELLO.
func (p *peer) atFirstContact() bool {
	return p.session == sessionDialing && p.canSend() && p.mailbox.ledger.token != 0 && p.recv.token == 0 && !p.recv.helloReceived
}
