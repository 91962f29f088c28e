package node

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/link/zone"
	"github.com/zyremesh/go-zyre/zre"
)

// Path is how a connection between two nodes was opened. It does not affect ZMTP, CURVE or ZRE:
// the sender is always the DEALER. docs/protocols/paths.md describes the paths.
type Path uint8

// The paths, from the most direct to the least.
const (
	Direct  Path = iota // the sender has dialed the receiver
	Reverse             // the receiver has dialed the sender
	Relayed             // a third node forwards the bytes
)

// String returns "direct", "reverse" or "relay".
func (p Path) String() string { return [...]string{"direct", "reverse", "relay"}[p] }

// Route describes how this node's mailbox is connected to a peer. Further connections to that peer
// take the same route.
type Route struct {
	Path  Path
	Local netip.Addr
	// Remote is the peer's inbox. It can be dialed only if Path is Direct. If Path is Relayed, it
	// is derived from the peer's ID, and has no port.
	Remote    netip.AddrPort
	Relay     zre.ID // zero unless Path is Relayed
	Preambles bool   // the peer's inbox accepts preambles
}

// Move reports that a peer's mailbox has been replaced by one with another route. Other
// connections on the old route may be dead.
type Move struct {
	Peer     zre.ID
	From, To Route
}

func (m *Move) String() string {
	return fmt.Sprintf("move %s from %s to %s", short(m.Peer), m.From.text(), m.To.text())
}

func (r Route) text() string {
	if r.Path == Relayed {
		return "relay " + short(r.Relay)
	}
	return fmt.Sprintf("%s %s>%s", r.Path, r.Local, r.Remote)
}

// Route returns the route to an entered peer. While the session is resuming, it returns the most
// recent route.
func (e *Engine) Route(id zre.ID) (Route, bool) {
	if p := e.peers.get(id); p != nil && p.visible() {
		return p.route(), true
	}
	return Route{}, false
}

// connected records the details that Up reports for b's connection.
func (b *mailbox) connected(in *Up) {
	b.local = in.Local.Addr().Unmap()
	b.acceptsPreambles = in.Preambles && !in.Peer.IsZero()
	b.shownZone = in.Zone
	switch {
	case b.path == Reverse: // the preamble has named the peer's inbox
	case !in.Relay.IsZero():
		b.path = Relayed
		b.relay = in.Relay
		b.remote = netip.AddrPortFrom(preamble.RelayedAddr(in.Peer), 0)
	default:
		b.remote = netip.AddrPortFrom(in.Remote.Addr().Unmap(), in.Remote.Port())
	}
}

// mailboxOpened runs after HELLO has been queued on a new mailbox of p. It reports a changed route, and
// repeats the messages about paths, which may have been lost with the previous mailbox.
func (e *Engine) mailboxOpened(now mono.Time, p *peer, fx *Effects) {
	if !p.canSend() {
		return // a full queue has ended the session
	}
	b := p.mailbox
	before := p.route()
	p.path.lastOpened = b
	if before.Remote.IsValid() && before != p.route() {
		fx.Moves = append(fx.Moves, Move{Peer: p.id, From: before, To: p.route()})
	}
	if b.path != before.Path {
		fx.note(p.id, "the path to the peer has changed", p.route().text())
	}
	e.links.restartProbes(now, p, fx)
	if !b.acceptsPreambles {
		return
	}
	e.ticks.markActive(p, max(p.pathDeadline(e.cfg), now.Add(dialBackoff.First)))
	if len(e.listenerPorts) > 0 {
		e.sendPorts(now, p, fx)
	}
}

// inboundOpened makes l the connection on which p sends.
func (p *peer) inboundOpened(l *inbound, cfg *Config, ticks *tickSchedule) {
	l.peer = p
	p.setInboundLink(l.link)
	p.path.inbound = l.path
	p.path.reverse.requestedFor = 0
	if l.path == Relayed {
		p.extra().inboundRelay = l.relay
	} else {
		p.path.reverse.backoff = 0
	}
	ticks.markActive(p, p.reverseDue(cfg))
}

// endPaths discards the path state of p's session, which has just ended. The caller updates p's charge.
func (e *Engine) endPaths(p *peer, fx *Effects) {
	e.links.cancelHandover(p, "the session has ended", fx)
	e.introduced.forget(p)
	e.relay.queue(p)
	if x := p.path.extra; x != nil {
		x.listenerPorts = nil
	}
}

// tickPaths runs the timers that connect p or upgrade its path.
func (e *Engine) tickPaths(now mono.Time, p *peer, fx *Effects) {
	e.tickFailover(now, p, fx)
	if now >= p.probeDue() {
		e.startProbe(now, p, fx)
	}
	e.tickReverse(now, p, fx)
}

// pathDeadline returns when tickPaths has something to do for p.
func (p *peer) pathDeadline(cfg *Config) mono.Time {
	return p.reverseDue(cfg).Min(p.reverseRequestDue()).Min(p.probeDue())
}

// canDial reports whether there is an address or a relay for a dial of p.
func (e *Engine) canDial(p *peer) bool {
	return len(p.endpoints(e.statics)) > 0 || len(e.introduced.relaysTo(p)) > 0
}

// shownEndpoint returns the endpoint that the application sees for p, whose mailbox is open. A
// relayed peer has no address here, so it is shown at the one that it claims.
func (e *Engine) shownEndpoint(p *peer) string {
	if p.mailbox.path != Relayed {
		at := p.mailbox.remote
		if p.mailbox.shownZone != 0 {
			at = netip.AddrPortFrom(at.Addr().WithZone(strconv.Itoa(p.mailbox.shownZone)), at.Port())
		}
		return zone.Format(endpointOf(at))
	}
	if eps := slices.Concat(p.addrs.offered, p.endpoints(e.statics)); len(eps) > 0 {
		return eps[0].String()
	}
	return endpointOf(netip.AddrPortFrom(p.mailbox.remote.Addr(), e.cfg.Port)).String()
}

// shownPath returns the less direct path of the two directions, and its relay. Both nodes then
// report the same path.
func (p *peer) shownPath() (Path, zre.ID) {
	out := p.route()
	if p.path.inbound == Relayed && out.Path != Relayed {
		return Relayed, p.extra().inboundRelay
	}
	return max(p.path.inbound, out.Path), out.Relay
}
