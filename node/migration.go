package node

import (
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// considerMigration decides whether to dial a new address of a connected peer while keeping the
// current mailbox open. A different port means a restarted process. A different host address may be
// the peer's second interface, or the peer may have moved: a PING on the current connection decides
// which. See migrationTarget.
func (e *Engine) considerMigration(now mono.Time, p *peer, addr netip.AddrPort, fx *Effects) {
	distrustsPort := e.cfg.secure() || !p.profile.isGoZyre
	switch {
	case p.mailbox.path != Direct:
		p.probeSoon(now, &e.ticks)
	case !p.mailbox.remote.IsValid(), p.mailbox.remote == addr:
		// It is still dialing, or already connected there.
	case p.mailbox.remote.Port() != addr.Port() && distrustsPort && p.canSend():
		// Anyone can replay a beacon with a different port and proxy the traffic, and both ports may
		// lead to one third-party inbox. So check the current connection first.
		e.pingOnce(now, p, fx)
		p.dial.nextAt = p.dial.nextAt.Min(now.Add(p.answerGrace(e.cfg))) // see migrationTarget
		e.ticks.markActive(p, p.dial.nextAt)
	case p.mailbox.remote.Port() != addr.Port():
		p.scheduleDial(now, &e.ticks) // migrationTarget then returns the new address
	default:
		e.beaconsReturned(now, p, fx)
	}
}

// addDialAddr adds the address of a beacon to the current dial. Many hosts have two addresses and send
// beacons from both, so a first dial keeps its single address for a moment.
func (e *Engine) addDialAddr(now mono.Time, p *peer, addr netip.AddrPort, fx *Effects) {
	isTakingLong := p.mailbox != nil && now.Sub(p.mailbox.dialedAt) >= dialWidenDelay
	isDialing := p.replacement != nil || !p.canSend()
	if isDialing && (p.visible() || isTakingLong) {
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
	if b == nil || b.remote.IsValid() || b.port() != ep.Port || slices.Contains(b.endpoints, ep) || !p.isVerified(e.cfg) {
		return
	}
	eps := append([]zre.Endpoint{ep}, b.endpoints...)
	e.redial(now, p, b, eps, "peer has moved to another endpoint", fx)
}

// redial restarts b, a pending dial to p, with the endpoints eps. It keeps b if the new dial would have
// neither an endpoint nor a relay.
func (e *Engine) redial(now mono.Time, p *peer, b *mailbox, eps []zre.Endpoint, why string, fx *Effects) {
	if len(eps) == 0 && len(e.introduced.relaysTo(p)) == 0 {
		return
	}
	e.links.dropMailbox(b, why, fx)
	switch {
	case b == p.replacement:
		p.replacement = e.dialLink(now, eps, &outbound{peer: p}, fx)
		p.replacement.repeatsHello = b.repeatsHello
	case p.session == sessionResuming:
		e.dialToResume(now, p, b, eps, fx)
	default:
		p.mailbox = e.dialLink(now, eps, &outbound{peer: p}, fx)
	}
}

// beaconsReturned sends a PING to a connected peer whose beacons come from a new address, or resume
// after a gap, because the current connection may be broken.
func (e *Engine) beaconsReturned(now mono.Time, p *peer, fx *Effects) {
	if !p.isConnected() {
		return
	}
	e.pingOnce(now, p, fx)
	e.ticks.markActive(p, p.migrateDeadline(e.timing()))
}

// migrationTarget returns the address of p's latest beacon, and whether to dial a replacement there. Another
// port means that p has restarted, which is enough in an open mesh. In all other cases, a PING must
// stay unanswered, and there must be another sign that the mailbox is dead.
func (p *peer) migrationTarget(now mono.Time, cfg *Config) (netip.AddrPort, bool) {
	if !p.canSend() || p.replacement != nil || len(p.addrs.beacons) == 0 || !p.isVerified(cfg) {
		return netip.AddrPort{}, false
	}
	latest := p.addrs.latestBeacon()
	hasOtherPort := latest.addr.Port() != p.mailbox.remote.Port()
	if hasOtherPort && !cfg.secure() {
		return latest.addr, true
	}
	grace := p.answerGrace(cfg)
	if p.pings.unanswered == 0 || p.mailbox.queue.isPingQueued(now, grace) {
		return netip.AddrPort{}, false // there is no evidence that the mailbox is dead
	}
	isSilent := p.isSilentFor(now, grace)
	switch {
	case hasOtherPort:
		// The mesh is secure, and anybody could have sent the beacon.
		return latest.addr, isSilent && p.pings.isOverdue(now, grace)
	case !p.visible():
		return latest.addr, false
	case !isSilent:
		// p's messages arrive, but if it has left the address of our mailbox, it may not receive ours.
		return latest.addr, now >= p.leftAddrDeadline(cfg) && p.hasLeftAddr(now, &latest, cfg)
	case p.wasOffline(&latest):
		// p's beacons have returned after an outage. TCP gets a moment to recover without loss, but
		// after a long outage it retransmits too rarely.
		hasSecondBeacon := latest.lastAt > latest.since
		return latest.addr, hasSecondBeacon && now >= p.recoveryDeadline(&latest, cfg)
	case latest.addr != p.mailbox.remote:
		// p is silent, and its beacons come from another address.
		hasBeaconSincePing := latest.lastAt > p.pings.lastAt
		return latest.addr, hasBeaconSincePing && now.Sub(p.pings.lastAt) >= grace
	}
	// A silent peer whose beacons never stopped is busy or hung, so a new connection would not help.
	return netip.AddrPort{}, false
}

// wasOffline reports whether p's beacons have resumed after a gap, and this node has neither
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
func (p *peer) hasLeftAddr(now mono.Time, best *beaconAddr, cfg *Config) bool {
	return p.visible() && best.addr != p.mailbox.remote &&
		now.Sub(best.lastAt) <= cfg.beaconTimeout() && now.Sub(p.lastSeenInUse(best)) > cfg.beaconTimeout()
}

// lastSeenInUse returns when p was last known to be at the address in use: by its last beacon
// from there or, if there was none, by our HELLO to it.
func (p *peer) lastSeenInUse(best *beaconAddr) mono.Time {
	if c := p.addrs.beaconAddr(p.mailbox.remote, best.key); c != nil {
		return c.lastAt
	}
	return p.hello.sentAt
}

// pingIfLeftAddr sends a PING to a peer that seems to have left the address in use, to test whether it
// still receives our messages. Once that is answered, it sends no more.
func (e *Engine) pingIfLeftAddr(now mono.Time, p *peer, fx *Effects) {
	if p.pings.unanswered > 0 || !p.canSend() || p.replacement != nil || len(p.addrs.beacons) == 0 {
		return
	}
	best := p.addrs.latestBeacon()
	if p.hasLeftAddr(now, &best, e.cfg) && p.pings.allAnsweredAt <= p.lastSeenInUse(&best) {
		e.ping(now, p, fx)
	}
}

// addrCheckDeadline returns when pingIfLeftAddr must check a peer with several addresses, if no more
// beacons arrive from the one in use. By then it is also clear whether the beacons from all its
// addresses have stopped.
func (p *peer) addrCheckDeadline(t timing) mono.Time {
	if p.pings.unanswered > 0 || !p.canSend() || len(p.addrs.beacons) < 2 {
		return mono.Never
	}
	best := p.addrs.latestBeacon()
	c := p.addrs.beaconAddr(p.mailbox.remote, best.key)
	if c == nil {
		return mono.Never
	}
	at := c.lastAt.Add(t.cfg.beaconTimeout() + t.cfg.Interval/4)
	if at <= t.lastTick {
		return mono.Never
	}
	return at
}

// migrateDeadline returns when migrationTarget must check a peer whose beacons have resumed, or
// mono.Never if no check is pending.
func (p *peer) migrateDeadline(t timing) mono.Time {
	if p.pings.unanswered == 0 || len(p.addrs.beacons) == 0 {
		return mono.Never
	}
	at := mono.Never
	c := p.addrs.latestBeacon()
	switch {
	case p.wasOffline(&c):
		at = p.recoveryDeadline(&c, t.cfg)
	case p.canSend() && p.hasLeftAddr(t.lastTick, &c, t.cfg):
		at = p.leftAddrDeadline(t.cfg)
	}
	if at <= t.lastTick {
		return mono.Never
	}
	return at
}

// leftAddrDeadline returns the PING deadline for a peer that still sends messages, but seems to
// have left the address in use.
func (p *peer) leftAddrDeadline(cfg *Config) mono.Time {
	return p.pings.oldestAt().Add(leftAddrGrace * p.answerGrace(cfg))
}

// recoveryDeadline returns the time by which TCP should have recovered. The time counts from the
// return of the beacons, or from the PING if that was later.
func (p *peer) recoveryDeadline(c *beaconAddr, cfg *Config) mono.Time {
	return max(c.since, p.pings.oldestAt()).Add(p.scaledTimeout(cfg.recoveryTime(), 3))
}

// beaconTimeout returns the gap between beacons that a single lost beacon cannot explain.
func (c *Config) beaconTimeout() time.Duration { return c.Interval * 5 / 2 }

// recoveryTime is how long TCP is given to recover once beacons resume, so that the peer is reconnected
// within three intervals.
func (c *Config) recoveryTime() time.Duration { return c.promptInterval() * 7 / 4 }
