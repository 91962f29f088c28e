package node

import (
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// heard handles a beacon. RFC 36, "Node Discovery and Presence".
func (e *Engine) heard(now mono.Time, in *Heard, fx *Effects) {
	b := &in.Beacon
	addr := netip.AddrPortFrom(in.From.Unmap(), b.Port)
	switch {
	case *b == zre.Beacon{}:
		e.heardRequest(now)
		return
	case !e.cfg.Beacon || b.ID.IsZero():
		return
	case b.ID == e.cfg.ID:
		e.heardOwnID(now, addr, fx)
		return
	}
	p := e.peers.get(b.ID)
	if !e.isCredible(now, p, b, addr, fx) {
		return
	}
	var key curve.Key
	if e.cfg.secure() {
		key = b.Key
	}
	switch {
	case p != nil && e.doubtsRestart(now, p, in, addr, fx):
	case p != nil && p.noteBeacon(addr, key, now, e.cfg.beaconTimeout()):
		p.departure.old.refuteGoodbye(in)
		e.heardKnownAddr(now, p, addr, key, fx)
	case b.Port == 0:
		if p != nil && !e.doubtsGoodbye(now, p, in) {
			e.leavingBeacon(now, p, fx)
		}
	case b.Secure && !e.cfg.secure():
		fx.note(b.ID, NoteSecureBeacon, addr.String())
	case e.host.isOwnInbox(addr):
		fx.note(b.ID, "beacon with our own endpoint ignored", addr.String())
	case !e.doubtsSuccessor(now, in, addr):
		e.heardNewAddr(now, b.ID, addr, key, fx)
	}
}

// heardKnownAddr handles a beacon from an address that p has sent beacons from before. Usually there is
// nothing to do.
func (e *Engine) heardKnownAddr(now mono.Time, p *peer, addr netip.AddrPort, key curve.Key, fx *Effects) {
	e.addDialAddr(now, p, addr, fx)
	source := p.addrs.beaconAddr(addr, key)
	followsGap := source.since == now
	if followsGap {
		p.probeSoon(now, &e.ticks)
	}
	wasSilent := now.Sub(p.liveness.lastHeard) > e.cfg.beaconTimeout()
	switch {
	case p.needsDial():
		p.scheduleDial(now, &e.ticks)
	case followsGap && wasSilent && p.canSend():
		e.beaconsReturned(now, p, fx)
	case followsGap, p.mayHaveMoved(now, source, e.cfg):
		e.ticks.markActive(p, mono.Never) // so that migrationTarget decides
	}
}

// mayHaveMoved reports whether p's beacons from source suggest that its mailbox leads to an old address.
func (p *peer) mayHaveMoved(now mono.Time, source *beaconAddr, cfg *Config) bool {
	if !p.canSend() || p.mailbox.remote == source.addr {
		return false
	}
	return p.mailbox.remote.Port() != source.addr.Port() || p.hasLeftAddr(now, source, cfg)
}

// heardNewAddr handles the first beacon of the node id from addr.
func (e *Engine) heardNewAddr(now mono.Time, id zre.ID, addr netip.AddrPort, key curve.Key, fx *Effects) {
	greeted := e.evict(now, addr, id, curve.Key{}, fx)
	p := e.peerOrNew(now, id, fx)
	if p == nil {
		return // the table is full, so nothing was evicted
	}
	p.addBeaconAddr(addr, key, now)
	e.ports.note(addr.Port(), p.id)
	e.relay.revise(p, addr)
	e.adoptGreeted(now, p, greeted, fx)
	if e.adoptStatic(now, p, fx) {
		return
	}
	switch {
	case p.needsDial():
		e.dialNow(now, p, fx)
	case p.mailbox != nil:
		e.considerMigration(now, p, addr, fx)
		e.addDialAddr(now, p, addr, fx)
	}
}

// peerOrNew returns the peer id, and adds it if it is unknown. It returns nil if the table is full.
func (e *Engine) peerOrNew(now mono.Time, id zre.ID, fx *Effects) *peer {
	if p := e.peers.get(id); p != nil {
		return p
	}
	return e.discover(now, id, fx)
}

// discover adds a peer to the table, and sends a beacon soon so that the peer sees this node.
// It returns nil if the table is full.
func (e *Engine) discover(now mono.Time, id zre.ID, fx *Effects) *peer {
	p := e.addPeer(now, id, fx)
	if p != nil {
		e.advertiseSoon(now)
	}
	return p
}

// addPeer is like discover, but sends no beacon.
func (e *Engine) addPeer(now mono.Time, id zre.ID, fx *Effects) *peer {
	if len(e.peers.sorted) >= e.cfg.Limits.Peers {
		fx.note(id, "peer ignored: Limits.Peers is reached", "")
		return nil
	}
	p := newPeer(id)
	p.liveness.lastHeard = now
	e.leaves.allowForCrowd(now, p)
	e.peers.add(p)
	e.ticks.wake(e.deadline(p))
	return p
}

// leavingBeacon handles a beacon with port 0. Messages that the peer sent before may still
// arrive by TCP, so EXIT waits a moment for the end of its stream.
func (e *Engine) leavingBeacon(now mono.Time, p *peer, fx *Effects) {
	if !p.recv.helloReceived {
		e.removePeer(now, p, ReasonGoodbye, fx)
		return
	}
	p.deadlines.leave = p.deadlines.leave.Min(p.leaveDeadline(now, e.cfg))
	e.ticks.markActive(p, p.deadlines.leave)
}

// evict removes the peers that were previously at addr. An endpoint belongs to one node, and the
// node seen there most recently is the one that is running. If a mailbox has already sent HELLO to
// the node that is there now, evict returns it for adoptGreeted, because a second HELLO would make
// that node restart the session. In a secure mesh, only peers with the given key are evicted; key
// is zero if no connection has authenticated one.
func (e *Engine) evict(now mono.Time, addr netip.AddrPort, except zre.ID, key curve.Key, fx *Effects) (greeted *mailbox) {
	if !addr.IsValid() || e.ports.free(addr.Port(), except) {
		return nil
	}
	for i := 0; i < len(e.peers.sorted); i++ {
		q := e.peers.sorted[i]
		hasSameKey := q.keyBound && q.key == key
		isProtected := e.cfg.secure() && !hasSameKey
		if q.id == except || !q.mayBeAt(addr) || isProtected {
			continue
		}
		if q.usesOtherPort(addr.Port()) {
			q.addrs.forgetAddr(addr) // it was that of an earlier run
			continue
		}
		fx.note(q.id, "another node is using this peer's endpoint", addr.String())
		isUnidentified := !q.recv.helloReceived && !q.profile.isGoZyre // so the new node may have our HELLO
		if isUnidentified && q.canSend() && q.mailbox.remote == addr {
			e.links.dropMailbox(greeted, "duplicate HELLO", fx)
			greeted = q.mailbox
			q.mailbox = nil
		}
		e.removePeer(now, q, ReasonReplaced, fx)
		i--
	}
	return greeted
}

// adoptGreeted gives p the mailbox that evict returned.
func (e *Engine) adoptGreeted(now mono.Time, p *peer, b *mailbox, fx *Effects) {
	switch {
	case b == nil:
	case p.mailbox != nil:
		e.links.dropMailbox(b, "peer's mailbox endpoint has changed", fx)
	default:
		p.mailbox = b
		p.hello.sentAt = now
		e.links.outbound[b.link].peer = p
		e.ports.note(b.port(), p.id)
	}
}

// endpointTaken reports whether addr belongs to this node or to a peer other than id.
func (e *Engine) endpointTaken(addr netip.AddrPort, id zre.ID) bool {
	if e.host.isOwnInbox(addr) {
		return true
	}
	if !addr.IsValid() || e.ports.free(addr.Port(), id) {
		return false
	}
	return slices.ContainsFunc(e.peers.sorted, func(q *peer) bool { return q.id != id && q.mayBeAt(addr) && q.isVerified(e.cfg) })
}

// addrsChanged handles a change of this host's addresses. Beacons are sent from the new ones
// shortly. A connection from a replaced address fails silently, so those mailboxes are redialed in
// parallel with the old ones, and pending dials restart. If the host has no address at all, nothing
// happens, because it may get its old address back.
func (e *Engine) addrsChanged(now mono.Time, in *Addrs, fx *Effects) {
	if slices.Equal(e.host.addrs, in.Own) {
		return
	}
	replaced := len(e.host.addrs) == 0 || slices.ContainsFunc(e.host.addrs, func(a netip.Prefix) bool { return !slices.Contains(in.Own, a) })
	e.host.addrs = slices.Clone(in.Own)
	e.advertiseSoon(now)
	e.startSearch(now)
	if len(e.host.addrs) == 0 {
		return
	}
	for _, p := range e.peers.sorted {
		for _, b := range []*mailbox{p.replacement, p.mailbox} {
			if replaced && b != nil && !b.open && e.links.isLive(b) {
				e.redial(now, p, b, b.endpoints, "our address has changed", fx)
			}
		}
		if p.canSend() {
			e.redialIfAddrGone(now, p, fx)
		}
	}
}

// redialIfAddrGone dials a replacement if p's mailbox uses an address that this host has lost. A relayed
// mailbox follows its relay instead: the driver closes it when that has moved.
func (e *Engine) redialIfAddrGone(now mono.Time, p *peer, fx *Effects) {
	p.probeSoon(now, &e.ticks)
	b := p.mailbox
	if b.path == Relayed {
		return
	}
	if e.host.ownsAddr(b.local) {
		b.localWasOurs = true
	}
	e.links.cancelTakeover(p, &e.host, fx)
	if e.host.hasLostLocalAddr(b) && p.replacement == nil {
		fx.note(p.id, "our address has changed: dialing again", b.local.String())
		e.dialReplacement(now, p, []zre.Endpoint{endpointOf(b.remote)}, fx)
		e.ticks.markActive(p, mono.Never)
	}
}

// endpointOf converts an address to an endpoint.
func endpointOf(addr netip.AddrPort) zre.Endpoint {
	return zre.Endpoint{Host: addr.Addr().String(), Port: addr.Port()}
}

// addrOf converts an endpoint to an address. It returns the invalid AddrPort if the host is a
// name.
func addrOf(ep zre.Endpoint) netip.AddrPort {
	addr, ok := ep.Addr()
	if !ok {
		return netip.AddrPort{}
	}
	return netip.AddrPortFrom(addr.Unmap(), ep.Port)
}
