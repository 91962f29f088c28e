package node

import (
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// scheduleDial schedules p's next dial: now, or as soon as its backoff allows.
func (e *Engine) scheduleDial(now mono.Time, p *peer) {
	p.requestDial(now)
	e.markActive(p, p.dial.at)
}

// dialNow is like scheduleDial, but needs no tick for a dial that is due. A tick looks at all
// peers that are not idle, which are most of them when many nodes start together.
func (e *Engine) dialNow(now mono.Time, p *peer, fx *Effects) {
	if p.requestDial(now); now >= p.dial.at {
		e.tickDial(now, p, fx)
	}
	e.markActive(p, e.deadline(p))
}

// requestDial is scheduleDial for callers that run in a tick, which then dials.
func (p *peer) requestDial(now mono.Time) {
	if p.phase != phaseOtherCluster {
		p.dial.at = p.dial.at.Min(max(now, p.dial.last.Add(p.dial.backoff)))
	}
}

// tickDial dials p if that is due: again if it has no mailbox, or beside its mailbox if it has
// moved.
func (e *Engine) tickDial(now mono.Time, p *peer, fx *Effects) {
	to, ok := e.redialTarget(now, p)
	if ok && now >= p.dial.last.Add(p.dial.backoff) && !e.keepsMailbox(now, p, to) {
		why := "the peer's beacon announces a different endpoint: dialing that endpoint"
		if to == p.box.remote {
			why = "the peer sends beacons but does not answer: dialing it again"
		}
		e.note(p.id, why, to.String(), fx)
		e.recordDial(now, p)
		p.newBox = e.dialLink(now, []zre.Endpoint{endpointOf(to)}, &outbound{peer: p}, fx)
		p.dial.at = mono.Never
		return
	}
	if now < p.dial.at {
		return
	}
	p.dial.at = mono.Never
	if p.box != nil || p.phase == phaseOtherCluster || e.adoptStatic(now, p, fx) {
		return
	}
	p.nextKey()
	if !e.mayDialHint(now, p) { // before withoutTaken, which looks at all peers
		return
	}
	eps := e.withoutTaken(now, p, e.endpoints(p))
	if len(eps) == 0 && len(e.relaysTo(p)) == 0 {
		return
	}
	e.hintDials += p.hintDialCost()
	e.recordDial(now, p)
	p.box = e.dialLink(now, eps, &outbound{peer: p}, fx)
}

// redialTarget returns where to dial p beside its mailbox, if that is due. A reverse or relayed
// mailbox has no address to migrate from: see tickFailover.
func (e *Engine) redialTarget(now mono.Time, p *peer) (to netip.AddrPort, ok bool) {
	if p.isIndirect() {
		return to, false
	}
	if to, ok = e.migrateTo(now, p); ok {
		return to, true
	}
	if to, ok = e.migrateToHint(now, p); ok {
		return to, true
	}
	return e.redialSuspect(now, p)
}

// resetBackoff shortens the backoff of a peer whose session is stable.
func (p *peer) resetBackoff(now mono.Time) {
	if now.Sub(p.dial.last) > 2*dialBackoffMax {
		p.dial.backoff = dialBackoff
	}
}

// recordDial lengthens the backoff. A session that lasts shortens it again, see resetBackoff.
func (e *Engine) recordDial(now mono.Time, p *peer) {
	p.dial.last = now
	p.dial.backoff = min(2*p.dial.backoff, dialBackoffMax)
	p.dial.backoff -= time.Duration(e.rng.Int64N(int64(p.dial.backoff/4) + 1))
}

// up handles a finished handshake.
func (e *Engine) up(now mono.Time, in *Up, fx *Effects) {
	d := e.outs[in.Link]
	if d == nil {
		return // the dial was dropped, and its Close is in flight
	}
	d.box.connected(in)
	d.box.localOwned = e.ownsAddr(d.box.local)
	e.notePorts(d)
	if d.static != nil && d.peer == nil {
		e.upStatic(now, d.static, in, fx)
		return
	}
	p := d.peer
	if d.box == p.nextBox() {
		e.probeUp(now, p, in, fx)
		return
	}
	if d.box.path == Direct {
		p.dial.attempt = Attempt{}
	}
	p.dialUnanswered = false
	if !in.Peer.IsZero() && in.Peer != p.id {
		e.wrongPeer(now, p, d.box, in.Peer, fx)
		return
	}
	if !in.Peer.IsZero() {
		p.profile.sameLib, p.recv.seqWrap = true, wrap65536
		e.bind(p, d.box.key, fx)
	}
	p.link.connected(in.RoundTrip)
	switch {
	case p.newBox == d.box && p.repeatsHello():
		e.greetAgain(now, p, in.Local, fx)
		return
	case p.newBox == d.box && (e.migrationObsolete(p) || p.profile.sameLib && e.keepsMailbox(now, p, p.newAddr())):
		e.dropMailbox(p.newBox, "the current connection has recovered", fx)
		p.newBox = nil
		return
	case p.newBox == d.box:
		e.replaceMailbox(now, p, in.Local, fx)
		return
	case p.reconnecting() && p.canResume(p.box):
		e.dropMailbox(p.newBox, "the peer answers at its earlier endpoint", fx)
		p.newBox = nil
		e.resumeSession(now, p, p.box, in.Local, fx)
		return
	case p.reconnecting():
		e.endSession(now, p, ReasonClosed, p.box, fx)
	}
	e.greet(now, p, d.box, in.Local, fx)
	e.enter(now, p, fx)
}

// wrongPeer handles a dial that has led to another node, which uses the port now. If p's
// mailbox broke there, p is gone. Otherwise p may be at another address.
func (e *Engine) wrongPeer(now mono.Time, p *peer, b *mailbox, found zre.ID, fx *Effects) {
	e.note(p.id, "another node answers at this peer's endpoint", short(found)+" at "+b.remote.String(), fx)
	if p.reconnectsDirectly() && p.box == b {
		e.exit(now, p, ReasonReplaced, fx)
		return
	}
	e.dropMailbox(b, "a different node answered at that endpoint", fx)
	p.forgetAddr(b.remote)
	p.dropHintsAt(b)
	for _, s := range e.statics {
		if s.peer == p && addrOf(s.ep) == b.remote {
			s.peer = nil
			e.retry(now, s)
		}
	}
	p.addrs.offered = slices.DeleteFunc(p.addrs.offered, func(ep zre.Endpoint) bool { return addrOf(ep) == b.remote })
	if p.newBox == b {
		p.newBox = nil
		return
	}
	if p.reconnecting() {
		e.reconnect(now, p, b, nil, fx) // by a relay, or until the peer opens a reverse connection
		return
	}
	p.box = nil
	if e.canDial(p) {
		e.scheduleDial(now, p)
	}
}

// lost handles the end of a connection, or a dial that failed.
func (e *Engine) lost(now mono.Time, in *Lost, fx *Effects) {
	if l := e.ins[in.Link]; l != nil {
		e.lostInbound(now, l)
		return
	}
	d := e.outs[in.Link]
	if d == nil {
		return
	}
	delete(e.outs, in.Link)
	switch p := d.peer; {
	case p == nil:
		e.lostStatic(now, d.static, in, fx)
	case p.nextBox() == d.box:
		e.probeFailed(now, p, in, fx)
	case p.newBox == d.box:
		p.newBox = nil
		p.dial.attempt.failed(now, d.box, in)
		for _, ep := range d.box.eps {
			p.forgetAddr(addrOf(ep))
		}
	case d.box.up:
		e.lostMailbox(now, p, fx)
	default:
		e.lostDial(now, p, in, fx)
	}
}

// lostDial handles a failed dial of a peer without a mailbox.
func (e *Engine) lostDial(now mono.Time, p *peer, in *Lost, fx *Effects) {
	p.box.failed = true
	if len(p.box.eps) > 0 {
		p.dial.attempt.failed(now, p.box, in)
	}
	if p.reconnectsDirectly() && in.Refused {
		e.exit(now, p, ReasonRefused, fx)
		return
	}
	if p.reconnecting() {
		// An exiting process closes its sockets one by one, so it may accept the first dial and then close it.
		p.dial.at = now.Add(dialBackoff)
		e.markActive(p, p.dial.at)
		return
	}
	pause := e.congestionPause(now, p)
	p.box = nil
	e.retryStatics(now, p)
	e.note(p.id, "cannot reach peer", in.Why, fx)
	if in.Refused && !p.recv.helloReceived && len(p.addrs.hints) == 0 {
		return // the node has exited; its next beacon causes another dial
	}
	p.dial.at = e.retryAt(now, p).Add(pause)
	e.markActive(p, p.dial.at)
}
