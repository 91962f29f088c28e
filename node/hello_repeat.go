package node

import "github.com/zyremesh/go-zyre/internal/mono"

// helloDeadline returns when to repeat our HELLO to a peer that has not entered, or mono.Never.
func (p *peer) helloDeadline() mono.Time {
	isAnswered := p.recv.helloReceived && !p.hello.unconfirmed
	if !p.canSend() || isAnswered || p.repeatsHello() {
		return mono.Never
	}
	trips := dialRoundTrips
	mayNeedReverse := !p.recv.helloReceived && p.mailbox.acceptsPreambles && p.mailbox.path == Direct
	if mayNeedReverse {
		trips *= 2 // The offer comes after the first half, and a new mailbox would interrupt its handshake.
	}
	return p.hello.sentAt.Add(p.retryTimeout(p.hello.backoff, trips))
}

// repeatsHello reports whether a dial started by repeatHello is in progress.
func (p *peer) repeatsHello() bool { return p.replacement != nil && p.replacement.repeatsHello }

// repeatHello dials a peer again that has not answered our HELLO. The peer may just be slow, and
// may already have started the session. The mailbox to a go-zyre node therefore stays open
// until the new one is ready, and both HELLOs have the same token.
func (e *Engine) repeatHello(now mono.Time, p *peer, fx *Effects) {
	fx.note(p.id, "peer does not answer HELLO", p.mailbox.remote.String())
	p.hello.backoff = helloBackoff.Next(p.hello.backoff)
	if p.mayHaveEnteredUs() && p.replacement == nil && e.canDial(p) {
		p.hello.sentAt = now
		e.dialReplacement(now, p, p.endpoints(e.statics), fx)
		p.replacement.repeatsHello = true
		return
	}
	e.links.abandonMailbox(p, p.mailbox, "no HELLO", fx)
	p.mailbox = nil
	p.pings.unanswered = 0
	p.requestDial(now)
}

// cancelRepeat cancels the dial started by repeatHello, if there is one.
func (t *linkTable) cancelRepeat(p *peer, why string, fx *Effects) {
	if p.repeatsHello() {
		t.dropReplacement(p, why, fx)
	}
}
