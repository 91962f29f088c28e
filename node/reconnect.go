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
	broken := p.box
	if !p.visible() {
		e.cancelRepeat(p, "the first connection was closed", fx)
		p.box = nil
		e.scheduleDial(now, p)
		return
	}
	p.phase = phaseReconnecting
	p.due.reconnect = now.Add(p.scaledTimeout(reconnectTimeout, dialRoundTrips))
	e.markActive(p, p.due.reconnect)
	if p.isHandingOver() {
		broken.up = false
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
	e.reconnect(now, p, broken, eps, fx)
}

// reconnect dials p where its mailbox broke, or where it may be instead.
func (e *Engine) reconnect(now mono.Time, p *peer, broken *mailbox, eps []zre.Endpoint, fx *Effects) {
	p.dial.last, p.dial.at = now, mono.Never
	p.box = e.dialLink(now, eps, &outbound{peer: p}, fx)
	// EXIT must report the lost messages, and a PING-OK may still arrive.
	p.box.sendState = broken.sendState
}

// tickReconnect dials again.
func (e *Engine) tickReconnect(now mono.Time, p *peer, fx *Effects) {
	if now >= p.dial.at {
		e.reconnect(now, p, p.box, p.box.eps, fx)
	}
}
