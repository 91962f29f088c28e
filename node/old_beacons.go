package node

import (
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// While a process is paused, its socket collects beacons, and connections overtake them when it continues. An old
// beacon may start a connection. But if it contradicts a session, it first causes a PING. The answer refutes it.

const (
	// oldBeaconAge is how long a beacon must have waited to count as old. Its sender can restart in that time.
	oldBeaconAge = 100 * time.Millisecond
	// backlogTime is how long after a stall a beacon of unknown age is assumed to have waited through it.
	backlogTime = time.Second
)

// oldBeacons holds what old beacons claim about a peer, until it answers a PING.
type oldBeacons struct {
	saidGoodbye  bool
	hasSuccessor bool // it is at another endpoint, or another node is at its own; Engine.successors has that beacon
}

// refuteGoodbye is called for each of the peer's ordinary beacons. A recent one shows that it is running.
func (o *oldBeacons) refuteGoodbye(in *Heard) {
	o.saidGoodbye = o.saidGoodbye && in.Age >= oldBeaconAge
}

// forgetOldBeacons is called when p has answered, or its session has ended.
func (e *Engine) forgetOldBeacons(p *peer) {
	p.departure.old = oldBeacons{}
	delete(e.successors, p.id)
}

// releaseSuccessor is called when p's session ends. The successor's next beacon may be a long time away.
func (e *Engine) releaseSuccessor(now mono.Time, p *peer) {
	if p.departure.old.hasSuccessor {
		e.stale.add(now, e.successors[p.id], &e.ticks)
	}
	e.forgetOldBeacons(p)
}

// receivedBeacon handles a beacon from the driver.
func (e *Engine) receivedBeacon(now mono.Time, in *Heard, fx *Effects) {
	if in.Age == 0 && now.Sub(e.lastStall.endedAt) < backlogTime {
		in = new(*in)
		in.Age = e.lastStall.length
	}
	id := in.Beacon.ID
	isUnknown := !id.IsZero() && id != e.cfg.ID && e.peers.get(id) == nil
	switch {
	case in.Age < staleBeaconAge:
		e.releaseStale(now, fx) // the backlog has ended
	case isUnknown && in.Beacon.Secure == e.cfg.secure():
		e.stale.add(now, in, &e.ticks)
		return
	}
	e.heardOrDefer(now, in, fx)
}

// hasShownID reports whether p has identified itself on a connection, and may consider its session open.
func (p *peer) hasShownID() bool {
	return p.recv.helloReceived || (p.canSend() && p.profile.isGoZyre)
}

// doubtsGoodbye reports whether p's leaving beacon needs confirmation, and requests it.
func (e *Engine) doubtsGoodbye(now mono.Time, p *peer, in *Heard) bool {
	if in.Age < oldBeaconAge || !p.hasShownID() || p.departure.closedInbound {
		return false
	}
	p.departure.old.saidGoodbye = true
	e.ticks.markActive(p, now)
	return true
}

// doubtsSuccessor reports whether a beacon from addr needs confirmation because it would evict a peer, and
// requests it. In a secure mesh, beacons evict nobody.
func (e *Engine) doubtsSuccessor(now mono.Time, in *Heard, addr netip.AddrPort) bool {
	id := in.Beacon.ID
	if in.Age < oldBeaconAge || e.cfg.secure() || e.ports.free(addr.Port(), id) {
		return false
	}
	i := slices.IndexFunc(e.peers.sorted, func(q *peer) bool {
		isThere := q.mayBeAt(addr) && !q.usesOtherPort(addr.Port())
		return q.id != id && isThere && q.hasShownID()
	})
	if i < 0 {
		return false
	}
	e.holdSuccessor(now, e.peers.sorted[i], in)
	return true
}

// doubtsRestart reports whether p's beacon needs confirmation because it has another port, and requests it. A new
// address with the same port is checked too, but its beacon cannot harm the session.
func (e *Engine) doubtsRestart(now mono.Time, p *peer, in *Heard, addr netip.AddrPort, fx *Effects) bool {
	if in.Age < oldBeaconAge || addr.Port() == 0 || !p.isConnected() || p.isIndirect() {
		return false
	}
	hasOtherPort := p.usesOtherPort(addr.Port())
	if hasOtherPort || !p.mayBeAt(addr) {
		e.holdSuccessor(now, p, in)
		p.dial.nextAt = p.dial.nextAt.Min(now.Add(p.answerGrace(e.cfg))) // see restartTarget
		e.pingOnce(now, p, fx)
	}
	return hasOtherPort
}

// restartTarget returns the endpoint in p's old beacon, and whether to dial a replacement there because p ignores
// the PING. The next beacon may be a long time away. If the dial fails, the session stays on its mailbox.
func (e *Engine) restartTarget(now mono.Time, p *peer) (netip.AddrPort, bool) {
	if !p.departure.old.hasSuccessor || !p.isConnected() || p.replacement != nil {
		return netip.AddrPort{}, false
	}
	in := e.successors[p.id]
	grace := p.answerGrace(e.cfg)
	isDead := p.isSilentFor(now, grace) && p.pings.isOverdue(now, grace)
	return netip.AddrPortFrom(in.From.Unmap(), in.Beacon.Port), isDead && in.Beacon.ID == p.id
}

func (e *Engine) holdSuccessor(now mono.Time, p *peer, in *Heard) {
	p.departure.old.hasSuccessor = true
	e.successors[p.id] = new(*in)
	e.ticks.markActive(p, now)
}

// tickOldGoodbye believes p's old goodbye if p ignores the PING. Only other implementations stop without closing
// their connections, and C even keeps sending its own PINGs.
func (e *Engine) tickOldGoodbye(now mono.Time, p *peer, fx *Effects) {
	if !p.departure.old.saidGoodbye || p.profile.isGoZyre || p.recv.paused {
		return
	}
	grace := p.answerGrace(e.cfg)
	if p.pings.isOverdue(now, grace) {
		e.leavingBeacon(now, p, fx)
		return
	}
	e.ticks.wake(p.pings.oldestAt().Add(grace))
}
