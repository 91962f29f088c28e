package node

import (
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// inbound is a connection from a peer's DEALER to our inbox.
type inbound struct {
	link   Link
	id     zre.ID
	remote netip.Addr // invalid if the connection is relayed
	relay  zre.ID     // zero unless path is Relayed
	key    curve.Key  // the authenticated key of the peer; zero unless secure
	peer   *peer      // the peer whose session it carries; nil before HELLO
	path   Path
	closed bool // closed or lost, so no longer in Engine.ins

	resumeDeclined bool // its HELLO asked to resume a session, and was declined
	limited        bool // the peer was told to wait for credit
	queuedReports  int  // reports and grants that the network has not accepted yet
}

// awaitedHello is a connection that has to carry a HELLO before the deadline.
type awaitedHello struct {
	*inbound
	deadline mono.Time
}

// accepted adds a new connection to our inbox.
func (e *Engine) accepted(now mono.Time, in *Accepted) {
	l := &inbound{link: in.Link, id: in.Peer, remote: in.Remote.Addr().Unmap(), key: in.Key, path: in.Path, relay: in.Relay}
	if l.path == Relayed {
		l.remote = netip.Addr{}
	}
	e.ins[in.Link] = l
	if len(e.awaitingHello) > 2*len(e.ins)+maxAwaitingHello {
		e.awaitingHello = slices.DeleteFunc(e.awaitingHello, func(l awaitedHello) bool { return l.closed || l.peer != nil })
	}
	e.awaitingHello = append(e.awaitingHello, awaitedHello{l, now.Add(e.cfg.Expired)})
	e.wake(now.Add(e.cfg.Expired))
}

// tickAwaitingHello closes connections without a HELLO after Expired. Otherwise silent
// connections could use up the inbox.
func (e *Engine) tickAwaitingHello(now mono.Time, fx *Effects) {
	for len(e.awaitingHello) > 0 {
		l := e.awaitingHello[0]
		if open := !l.closed && l.peer == nil; open && now < l.deadline {
			e.wake(l.deadline)
			return
		} else if open {
			e.closeInbound(l.link, "no HELLO", fx)
		}
		e.awaitingHello = e.awaitingHello[1:]
	}
	e.awaitingHello = nil
}

// lostInbound handles the end of a peer's connection to our inbox. The peer may reconnect, as
// libzmq does, or start a new session: see tickPeer.
func (e *Engine) lostInbound(now mono.Time, l *inbound) {
	e.forgetIn(l)
	p := l.peer
	if p == nil {
		if !l.resumeDeclined {
			e.markHelloUnconfirmed(l.id)
		}
		return
	}
	if p.recv.link != l.link {
		return
	}
	p.setInLink(0)
	e.markActive(p, mono.Never)
	if !p.visible() && p.box == nil {
		p.recv.helloReceived = false // the peer will get no HELLO of ours either
	}
	if !p.recv.helloReceived {
		return
	}
	if p.due.leave != mono.Never {
		p.due.leave = now // the peer's stream has ended: there is nothing left to wait for
		e.markActive(p, now)
	}
	p.recv.lostAt = now
	if p.hello.unconfirmed {
		p.recv.lostAt = now.Add(-inboundGrace) // it has dropped our HELLO
	}
	e.markActive(p, p.inboundDeadline().Min(e.reverseDue(p)))
}

// markHelloUnconfirmed makes a PING confirm our HELLO before the peer may enter. The peer's
// connection ended without a message after we had sent HELLO. The connection may be left over from
// a run of this node that crashed, with the same ID and port. zyre.js then treats our HELLO as out
// of sequence, and forgets this node and the HELLO. Its next HELLO looks like a reply, but is not
// one.
func (e *Engine) markHelloUnconfirmed(id zre.ID) {
	if p := e.peers.get(id); p != nil && p.canSend() && !p.recv.helloReceived {
		p.hello.unconfirmed = true
		e.markActive(p, mono.Never)
	}
}
