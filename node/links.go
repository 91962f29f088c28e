package node

import (
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// outbound is where an outgoing link leads: to a peer's mailbox, or to a static endpoint whose
// peer is not known yet.
type outbound struct {
	peer   *peer
	static *staticEndpoint
	box    *mailbox
}

// dialLink starts a dial to eps over a new link. A dial to a peer falls back to its relays.
func (e *Engine) dialLink(now mono.Time, eps []zre.Endpoint, d *outbound, fx *Effects) *mailbox {
	b, dial := e.newLink(now, eps, d, fx)
	if d.peer != nil {
		e.addRelays(dial, d.peer)
		b.hasRelays = len(dial.Relays) > 0
	}
	return b
}

// newLink starts a dial to eps only. The caller may still change the returned effect.
func (e *Engine) newLink(now mono.Time, eps []zre.Endpoint, d *outbound, fx *Effects) (*mailbox, *Dial) {
	link := e.nextLink
	e.nextLink += 2
	d.box = newMailbox(now, link, eps)
	e.outs[link] = d
	dial := Dial{Link: link, Endpoints: eps}
	if d.peer != nil {
		dial.Peer, d.box.key = d.peer.id, d.peer.key
		dial.Guarded = e.isGuarded(d.peer)
	} else {
		d.box.key = d.static.key
		dial.Guarded = d.static.remembered
	}
	dial.Key = d.box.key
	e.notePorts(d)
	fx.Dials = append(fx.Dials, dial)
	return d.box, &fx.Dials[len(fx.Dials)-1]
}

// dropMailbox closes and forgets a mailbox. It does nothing if b is nil or already lost.
func (e *Engine) dropMailbox(b *mailbox, reason string, fx *Effects) {
	if b == nil || e.outs[b.link] == nil {
		return
	}
	delete(e.outs, b.link)
	fx.Closes = append(fx.Closes, Close{Link: b.link, Reason: reason})
}

// forgetIn removes an inbound link from the table.
func (e *Engine) forgetIn(l *inbound) {
	l.closed = true
	delete(e.ins, l.link)
}

// closeInbound closes a peer's connection to our inbox.
func (e *Engine) closeInbound(link Link, reason string, fx *Effects) {
	l := e.ins[link]
	if l == nil {
		return
	}
	e.forgetIn(l)
	if l.peer != nil && l.peer.recv.link == link {
		l.peer.setInLink(0)
		e.markActive(l.peer, mono.Never)
	}
	fx.Closes = append(fx.Closes, Close{Link: link, Reason: reason})
}
