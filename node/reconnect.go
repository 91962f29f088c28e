package node

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// lostMailbox handles the loss of a working mailbox. This node can no longer send to the peer. A
// dial determines whether the peer is gone or only the connection; until then its messages are
// still delivered.
func (e *Engine) lostMailbox(now mono.Time, p *peer, fx *Effects) {
	broken := p.mailbox
	if !p.visible() {
		e.cancelRepeat(p, "the first connection was closed", fx)
		p.mailbox = nil
		e.scheduleDial(now, p)
		return
	}
	p.phase = phaseReconnecting
	p.deadlines.resume = now.Add(p.scaledTimeout(resumeTimeout, dialRoundTrips))
	e.markActive(p, p.deadlines.resume)
	if p.isHandingOver() {
		broken.open = false
		e.continueHandover(now, p, fx)
		return
	}
	var eps []zre.Endpoint
	if broken.path == Direct {
		eps = append(eps, endpointOf(broken.remote))
	}
	// In a secure mesh, a false beacon may have led to a proxy, so a closed connection is not
	// evidence that the peer is gone.
	if e.secure() || broken.path != Direct {
		for _, ep := range e.endpoints(p) {
			if !slices.Contains(eps, ep) {
				eps = append(eps, ep)
			}
		}
	}
	e.dialToResume(now, p, broken, eps, fx)
}

// reconnect dials p where its mailbox broke, or where it may be instead.
func (e *Engine) dialToResume(now mono.Time, p *peer, broken *mailbox, eps []zre.Endpoint, fx *Effects) {
	p.dial.lastAt = now
	p.dial.nextAt = mono.Never
	p.mailbox = e.dialLink(now, eps, &outbound{peer: p}, fx)
	// EXIT must report the lost messages, and a PING-OK may still arrive.
	p.mailbox.ledger = broken.ledger
}

// tickResuming dials again.
func (e *Engine) tickResuming(now mono.Time, p *peer, fx *Effects) {
	if now >= p.dial.nextAt {
		e.dialToResume(now, p, p.mailbox, p.mailbox.endpoints, fx)
	}
}
