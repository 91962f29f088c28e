package node

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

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
	return p.hello.sentAt.Add(max(p.retryTimeout(p.hello.backoff, trips), p.mailbox.answerWait.timeout))
}

// answerWait extends the wait for the HELLO of another implementation. That peer may have entered, while TCP is
// still retransmitting its dial. It would take a second HELLO for a restart, and discard what it has queued for us.
type answerWait struct {
	timeout time.Duration // counted from our HELLO; 0 until it is extended
	isFinal bool          // it cannot be extended any more
}

// extend is called when the answer is overdue. It reports whether to keep waiting.
func (w *answerWait) extend(elapsed time.Duration) bool {
	if w.isFinal || elapsed >= thirdPartyHelloTimeout {
		return false
	}
	w.timeout = thirdPartyHelloTimeout
	return true
}

// cancel leaves only the usual timeout, because one of the two HELLOs seems to be lost.
func (w *answerWait) cancel(elapsed time.Duration) {
	*w = answerWait{timeout: min(w.timeout, elapsed), isFinal: true}
}

// noteMissedHello handles a command on l from a node whose HELLO we lack. p is that node, or nil. HELLO comes first,
// so it is not merely late.
func (e *Engine) noteMissedHello(now mono.Time, p *peer, l *inbound) {
	if p != nil && p.canSend() && p.key == l.key {
		p.mailbox.answerWait.cancel(now.Sub(p.hello.sentAt))
		e.ticks.markActive(p, p.helloDeadline())
	} else if s := e.statics.answeredBy(l.key, l); s != nil {
		s.mailbox.answerWait.cancel(now.Sub(s.greetedAt))
		e.ticks.wake(s.helloDeadline())
	}
}

// repeatsHello reports whether a dial started by repeatHello is in progress.
func (p *peer) repeatsHello() bool { return p.replacement != nil && p.replacement.repeatsHello }

// repeatHello dials a peer again that has not answered our HELLO. The peer may just be slow, and
// may already have started the session. The mailbox to a go-zyre node therefore stays open
// until the new one is ready, and both HELLOs have the same token. Another implementation first gets a PING.
func (e *Engine) repeatHello(now mono.Time, p *peer, fx *Effects) {
	fx.note(p.id, "peer does not answer HELLO", p.mailbox.remote.String())
	mayAnswerLate := p.session == sessionDialing && !p.profile.isGoZyre && !p.recv.helloReceived
	if mayAnswerLate && p.mailbox.answerWait.extend(now.Sub(p.hello.sentAt)) {
		e.pingOnce(now, p, fx) // see noteMissedHello
		p.pings.setUnanswered(1)
		return
	}
	p.hello.backoff = helloBackoff.Next(p.hello.backoff)
	if p.mayHaveEnteredUs() && p.replacement == nil && e.canDial(p) {
		p.hello.backoff = min(p.hello.backoff, max(helloTimeout, e.cfg.Expired/3)) // p may be timing us out
		p.hello.sentAt = now
		e.dialReplacement(now, p, p.endpoints(e.statics), fx)
		p.replacement.repeatsHello = true
		return
	}
	e.links.abandonMailbox(p, p.mailbox, "no HELLO", fx)
	p.mailbox = nil
	p.pings.abandon()
	p.requestDial(now)
}

// cancelRepeat cancels the dial started by repeatHello, if there is one.
func (t *linkTable) cancelRepeat(p *peer, why string, fx *Effects) {
	if p.repeatsHello() {
		t.dropReplacement(p, why, fx)
	}
}
