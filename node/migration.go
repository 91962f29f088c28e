package node

import (
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// considerMigration decides whether to dial a new address of a connected peer while keeping the
// current mailbox open. A different port means a restarted process. A different host address may be
// the peer's second interface, or the peer may have moved: a PING on the current connection decides
// which. See migrateTo.
func (e *Engine) considerMigration(now mono.Time, p *peer, addr netip.AddrPort, fx *Effects) {
	switch {
	case p.mailbox.path != Direct:
		e.probeSoon(now, p)
	case !p.mailbox.remote.IsValid(), p.mailbox.remote == addr:
	case p.mailbox.remote.Port() != addr.Port() && e.secure() && p.canSend():
		// Anyone can replay a beacon with a different port and proxy the traffic, so check the
		// current connection first.
		e.pingOnce(now, p, fx)
		p.dial.nextAt = p.dial.nextAt.Min(now.Add(e.answerGrace(p))) // see migrateTo
		e.markActive(p, p.dial.nextAt)
	case p.mailbox.remote.Port() != addr.Port():
		e.scheduleDial(now, p)
	default:
		e.beaconsResumed(now, p, fx)
	}
}

// addDialAddr adds the address of a beacon to the current dial, see addDialEndpoint. Many hosts
// have two addresses and send beacons from both, so a first dial keeps its single address for a
// moment.
func (e *Engine) addDialAddr(now mono.Time, p *peer, addr netip.AddrPort, fx *Effects) {
	if p.visible() || p.mailbox != nil && now.Sub(p.mailbox.dialedAt) >= dialWidenDelay {
		e.addDialEndpoint(now, p, endpointOf(addr), fx)
	}
}

// addDialEndpoint restarts a dial with an additional endpoint at which the peer has been seen. The
// peer may have left the original address, for example when all hosts in a network are renumbered,
// and waiting for that dial to fail would take seconds.
func (e *Engine) addDialEndpoint(now mono.Time, p *peer, ep zre.Endpoint, fx *Effects) {
	b := p.replacement
	if b == nil {
		b = p.mailbox
	}
	if b == nil || b.remote.IsValid() || b.port() != ep.Port || slices.Contains(b.endpoints, ep) || p.keyBound != e.secure() {
		return
	}
	eps := append([]zre.Endpoint{ep}, b.endpoints...)
	e.redial(now, p, b, eps, "peer has moved to another endpoint", fx)
}

// redial restarts b, a pending dial to p, with the endpoints eps.
func (e *Engine) redial(now mono.Time, p *peer, b *mailbox, eps []zre.Endpoint, why string, fx *Effects) {
	e.dropMailbox(b, why, fx)
	switch {
	case b == p.replacement:
		p.replacement = e.dialLink(now, eps, &outbound{peer: p}, fx)
		p.replacement.repeatsHello = b.repeatsHello
	case p.reconnecting():
		e.dialToResume(now, p, b, eps, fx)
	default:
		p.mailbox = e.dialLink(now, eps, &outbound{peer: p}, fx)
	}
}

// beaconsResumed sends a PING to a connected peer whose beacons come from a new address, or resume
// after a gap, because the current connection may be broken.
func (e *Engine) beaconsResumed(now mono.Time, p *peer, fx *Effects) {
	if p.phase != phaseEntered {
		return
	}
	e.pingOnce(now, p, fx)
	e.markActive(p, e.migrateDeadline(p))
}

// migrateTo returns the address of p's last beacon if the connected peer p should be redialed
// there. That is the case if the port has changed, or if a PING stays unanswered while beacons
// arrive from that address. In a secure mesh, another port needs an unanswered PING too, since
// anybody can send the beacon.
//
// After a short outage, TCP recovers on its own without loss, so it is given a moment to do so.
// After a longer outage, it retransmits too rarely. The current address is redialed only if its
// beacons were missing, because a hung peer may still send beacons. A peer that has left the
// current address may not receive our messages, even if its own messages arrive.
func (e *Engine) migrateTo(now mono.Time, p *peer) (netip.AddrPort, bool) {
	if !p.canSend() || p.replacement != nil || len(p.addrs.beacons) == 0 || p.keyBound != e.secure() {
		return netip.AddrPort{}, false
	}
	best := p.latestBeacon()
	otherPort := best.addr.Port() != p.mailbox.remote.Port()
	if otherPort && !e.secure() {
		return best.addr, true
	}
	grace := e.answerGrace(p)
	if p.mailbox.queue.isPingQueued(now, grace) {
		return netip.AddrPort{}, false // the PING is queued behind data that is still being sent
	}
	if otherPort {
		asked := p.pings.unanswered > 0 && now.Sub(p.pings.oldestAt()) >= grace
		return best.addr, asked && now.Sub(p.liveness.lastHeard) >= grace
	}
	unanswered := p.visible() && p.pings.unanswered > 0 && now.Sub(p.liveness.lastHeard) >= grace
	switch wasOffline := p.wasOffline(&best); {
	case !unanswered:
		return best.addr, p.pings.unanswered > 0 && now >= e.leftAddrDeadline(p) && e.hasLeftAddr(now, p, &best)
	case wasOffline:
		return best.addr, best.lastAt > best.since && now >= e.recoveryDeadline(p, &best)
	case best.addr != p.mailbox.remote:
		return best.addr, best.lastAt > p.pings.lastAt && now.Sub(p.pings.lastAt) >= grace
	}
	return netip.AddrPort{}, false
}

// wasOffline reports whether p's beacons have come back after a break, and this node has neither
// received anything else from p nor sent HELLO since.
func (p *peer) wasOffline(c *beaconAddr) bool {
	return c.returned && c.since > max(p.liveness.lastHeard, p.hello.sentAt)
}

// leftAddrGrace is how many times answerGrace a PING may stay unanswered by a peer that sends
// messages and seems to have left the address in use. The answer may wait behind other
// messages.
const leftAddrGrace = 2

// hasLeftAddr reports whether p's beacons come from best, an address with the same port, and no
// longer from the address in use.
func (e *Engine) hasLeftAddr(now mono.Time, p *peer, best *beaconAddr) bool {
	return p.visible() && best.addr != p.mailbox.remote &&
		now.Sub(best.lastAt) <= e.beaconTimeout() && now.Sub(p.lastSeenInUse(best)) > e.beaconTimeout()
}

// lastSeenInUse returns when p was last known to be at the address in use: by its last beacon
// from there or, if there was none, by our HELLO to it.
func (p *peer) lastSeenInUse(best *beaconAddr) mono.Time {
	if c := p.beaconAddr(p.mailbox.remote, best.key); c != nil {
		return c.lastAt
	}
	return p.hello.sentAt
}

// pingIfLeftAddr asks a peer that seems to have left the address in use whether it still
// receives our messages. It asks once.
func (e *Engine) pingIfLeftAddr(now mono.Time, p *peer, fx *Effects) {
	if p.pings.unanswered > 0 || !p.canSend() || p.replacement != nil || len(p.addrs.beacons) == 0 {
		return
	}
	best := p.latestBeacon()
	if e.hasLeftAddr(now, p, &best) && p.pings.allAnsweredAt <= p.lastSeenInUse(&best) {
		e.ping(now, p, fx)
	}
}

// addrCheckDeadline returns when pingIfLeftAddr must check a peer with several addresses, if no more
// beacons arrive from the one in use. By then it is also clear whether the beacons from all its
// addresses have stopped.
func (e *Engine) addrCheckDeadline(p *peer) mono.Time {
	if p.pings.unanswered > 0 || !p.canSend() || len(p.addrs.beacons) < 2 {
		return mono.Never
	}
	best := p.latestBeacon()
	c := p.beaconAddr(p.mailbox.remote, best.key)
	if c == nil {
		return mono.Never
	}
	at := c.lastAt.Add(e.beaconTimeout() + e.cfg.Interval/4)
	if at <= e.ticks.last {
		return mono.Never
	}
	return at
}

// migrateDeadline returns when migrateTo must check a peer whose beacons have resumed, or
// mono.Never if no check is pending.
func (e *Engine) migrateDeadline(p *peer) mono.Time {
	if p.pings.unanswered == 0 || len(p.addrs.beacons) == 0 {
		return mono.Never
	}
	at := mono.Never
	c := p.latestBeacon()
	switch {
	case p.wasOffline(&c):
		at = e.recoveryDeadline(p, &c)
	case p.canSend() && e.hasLeftAddr(e.ticks.last, p, &c):
		at = e.leftAddrDeadline(p)
	}
	if at <= e.ticks.last {
		return mono.Never
	}
	return at
}

// leftAddrDeadline returns the PING deadline for a peer that still sends messages, but seems to
// have left the address in use.
func (e *Engine) leftAddrDeadline(p *peer) mono.Time {
	return p.pings.oldestAt().Add(leftAddrGrace * e.answerGrace(p))
}

// recoveryDeadline returns the time by which TCP should have recovered. The time counts from the
// return of the beacons, or from the PING if that was later.
func (e *Engine) recoveryDeadline(p *peer, c *beaconAddr) mono.Time {
	return max(c.since, p.pings.oldestAt()).Add(p.scaledTimeout(e.recoveryTime(p), 3))
}

// beaconTimeout returns the gap between beacons that a single lost beacon cannot explain.
func (e *Engine) beaconTimeout() time.Duration { return e.cfg.Interval * 5 / 2 }

// recoveryTime is how long TCP is given to recover once beacons resume. A go-zyre peer is then
// reconnected within three intervals. Other implementations get longer, because a new connection
// loses the messages that they had queued, and TCP retransmits within this time after any outage
// that they survive.
func (e *Engine) recoveryTime(p *peer) time.Duration {
	if !p.profile.isGoZyre {
		return e.cfg.Interval * 3
	}
	return e.cfg.Interval * 7 / 4
}
