package node

import (
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// needsDial reports whether p has no mailbox, and no dial is scheduled.
func (p *peer) needsDial() bool { return p.mailbox == nil && p.dial.nextAt == mono.Never }

// scheduleDial schedules p's next dial: now, or as soon as its backoff allows.
func (p *peer) scheduleDial(now mono.Time, ticks *tickSchedule) {
	p.requestDial(now)
	ticks.markActive(p, p.dial.nextAt)
}

// dialNow is like scheduleDial, but starts a dial that is due without a tick. A tick checks all peers
// that are not idle, which are most of them when many nodes start together.
func (e *Engine) dialNow(now mono.Time, p *peer, fx *Effects) {
	p.requestDial(now)
	if now >= p.dial.nextAt {
		e.tickDial(now, p, fx)
	}
	e.ticks.markActive(p, e.deadline(p))
}

// requestDial is scheduleDial for callers that run in a tick, which then dials.
func (p *peer) requestDial(now mono.Time) {
	if p.session != sessionClosed {
		p.dial.nextAt = p.dial.nextAt.Min(max(now, p.dial.allowedAt()))
	}
}

// tickDial dials p if that is due: as a replacement if its mailbox seems to be dead or outdated, and
// otherwise if it has no mailbox.
func (e *Engine) tickDial(now mono.Time, p *peer, fx *Effects) {
	to, needsReplacement := e.redialTarget(now, p)
	if needsReplacement && now >= p.dial.allowedAt() && !p.keepsMailbox(now, to, &e.host, e.cfg) {
		why := "the peer's beacon announces a different endpoint: dialing that endpoint"
		if to == p.mailbox.remote {
			why = "the peer does not answer on its connection: dialing it again"
		}
		fx.note(p.id, why, to.String())
		e.dialReplacement(now, p, []zre.Endpoint{endpointOf(to)}, fx)
		p.dial.nextAt = mono.Never
		return
	}
	if now < p.dial.nextAt {
		return
	}
	p.dial.nextAt = mono.Never
	if p.mailbox != nil || p.session == sessionClosed || e.adoptStatic(now, p, fx) {
		return
	}
	p.nextKey()
	if !e.hintLoad.mayDial(now, p, e.peers.sorted) { // before withoutTaken, which scans all peers
		return
	}
	eps := e.withoutTaken(now, p, p.endpoints(e.statics))
	if len(eps) == 0 && len(e.introduced.relaysTo(p)) == 0 {
		return
	}
	e.hintLoad.countDial(p)
	p.dial.record(now, e.rng)
	p.mailbox = e.dialLink(now, eps, &outbound{peer: p}, fx)
}

// redialTarget returns where to dial a replacement for p's direct mailbox, and whether one is needed.
// tickFailover handles reverse and relayed mailboxes.
func (e *Engine) redialTarget(now mono.Time, p *peer) (netip.AddrPort, bool) {
	if p.isIndirect() {
		return netip.AddrPort{}, false
	}
	if to, ok := p.migrationTarget(now, e.cfg); ok {
		return to, true
	}
	if to, ok := e.restartTarget(now, p); ok {
		return to, true
	}
	if to, ok := e.migrateToHint(now, p); ok {
		return to, true
	}
	return p.suspectTarget(now, e.cfg)
}

// resetBackoff shortens the backoff of a peer whose session is stable.
func (d *dialState) resetBackoff(now mono.Time) {
	if now.Sub(d.lastAt) > 2*dialBackoff.Max {
		d.backoff = dialBackoff.First
	}
}

// record lengthens the backoff. A session that lasts shortens it again, see resetBackoff.
func (d *dialState) record(now mono.Time, rng *rand.Rand) {
	d.lastAt = now
	d.backoff = dialBackoff.Next(d.backoff)
	d.backoff -= time.Duration(rng.Int64N(int64(d.backoff/4) + 1))
}

// up handles a dial that has completed its handshake. What follows depends on why it was dialed.
func (e *Engine) up(now mono.Time, in *Up, fx *Effects) {
	d := e.links.outbound[in.Link]
	if d == nil {
		return // the dial was dropped, and its Close is in flight
	}
	d.mailbox.connected(in)
	d.mailbox.localWasOurs = e.host.ownsAddr(d.mailbox.local)
	e.ports.noteLink(d)
	if d.static != nil && d.peer == nil {
		e.upStatic(now, d.static, in, fx)
		return
	}
	p := d.peer
	if d.mailbox == p.handoverCandidate() {
		e.candidateUp(now, p, in, fx)
		return
	}
	if d.mailbox.path == Direct {
		p.dial.failure = nil
	}
	p.dial.hung = false
	if !in.Peer.IsZero() && in.Peer != p.id {
		e.wrongPeer(now, p, d.mailbox, in.Peer, fx)
		return
	}
	if in.Leaf && e.cfg.Leaf {
		e.reachedLeaf(now, p, d.mailbox, fx)
		return
	}
	if !in.Peer.IsZero() {
		p.profile.isGoZyre = true
		p.recv.seqWrap = wrap65536
		e.bind(p, d.mailbox.key, fx)
	}
	p.rtt.connected(in.RoundTrip)
	switch {
	case p.isOvertaken(d.mailbox):
		e.dropOvertaken(now, p, d.mailbox, fx)
	case d.mailbox == p.replacement:
		e.replacementUp(now, p, in.Local, fx)
	case p.session == sessionResuming:
		e.resumeOrRestart(now, p, in.Local, fx)
	default:
		e.greet(now, p, in.Local, fx)
		e.enter(now, p, fx)
	}
}

// isOvertaken reports whether a dial that began after b has sent HELLO to p. A HELLO on b would then be
// outdated: see hello_meaning.go.
func (p *peer) isOvertaken(b *mailbox) bool {
	return p.profile.isGoZyre && p.path.lastOpened != nil && b.link < p.path.lastOpened.link
}

// dropOvertaken closes b, which has just connected, and dials again unless p has a mailbox without it.
func (e *Engine) dropOvertaken(now mono.Time, p *peer, b *mailbox, fx *Effects) {
	e.links.dropMailbox(b, "a later dial was faster", fx)
	if b == p.replacement {
		p.replacement = nil
		return
	}
	p.mailbox = nil
	p.scheduleDial(now, &e.ticks)
}

// wrongPeer handles a dial that has led to another node, which uses the port now. If p's
// mailbox broke there, p is gone. Otherwise p may be at another address.
func (e *Engine) wrongPeer(now mono.Time, p *peer, b *mailbox, found zre.ID, fx *Effects) {
	fx.note(p.id, "another node answers at this peer's endpoint", short(found)+" at "+b.remote.String())
	if p.isResumingDirectly() && p.mailbox == b {
		e.removePeer(now, p, ReasonReplaced, fx)
		return
	}
	e.links.dropMailbox(b, "a different node answered at that endpoint", fx)
	p.addrs.forgetAddr(b.remote)
	p.addrs.dropHintsAt(b)
	e.retryStatics(now, e.statics.releaseAt(p, b.remote)...)
	p.addrs.offered = slices.DeleteFunc(p.addrs.offered, func(ep zre.Endpoint) bool { return addrOf(ep) == b.remote })
	if p.replacement == b {
		p.replacement = nil
		return
	}
	if p.session == sessionResuming {
		e.dialToResume(now, p, b, nil, fx) // by a relay, or until the peer opens a reverse connection
		return
	}
	p.mailbox = nil
	if e.canDial(p) {
		p.scheduleDial(now, &e.ticks)
	}
}

// lost handles the end of a connection, or a dial that failed.
func (e *Engine) lost(now mono.Time, in *Lost, fx *Effects) {
	if l := e.links.inbound[in.Link]; l != nil {
		e.lostInbound(now, l, in, fx)
		return
	}
	d := e.links.outbound[in.Link]
	if d == nil {
		return
	}
	delete(e.links.outbound, in.Link)
	switch p := d.peer; {
	case p == nil:
		e.lostStatic(now, d.static, in, fx)
	case p.handoverCandidate() == d.mailbox:
		e.candidateFailed(now, p, in, fx)
	case p.replacement == d.mailbox:
		e.lostReplacement(now, p, in, fx)
	case d.mailbox.open:
		e.lostMailbox(now, p, in, fx)
	default:
		e.lostDial(now, p, in, fx)
	}
}

// lostDial handles a failed dial of a peer that has no open mailbox.
func (e *Engine) lostDial(now mono.Time, p *peer, in *Lost, fx *Effects) {
	p.mailbox.dialFailed = true
	if len(p.mailbox.endpoints) > 0 {
		p.dial.failed(now, p.mailbox, in)
	}
	if p.session == sessionResuming {
		e.resumeDialFailed(now, p, in, fx)
		return
	}
	if p.departure.old.saidGoodbye && !p.recv.helloReceived {
		e.removePeer(now, p, ReasonGoodbye, fx)
		return
	}
	pause := e.peers.congestionPause(now, p, e.rng) + e.leaves.crowdPause(p)
	p.mailbox = nil
	e.retryStatics(now, e.statics.release(p)...)
	fx.note(p.id, "cannot reach peer", in.Why)
	if in.Refused && !p.recv.helloReceived && len(p.addrs.hints) == 0 {
		return // the node has exited; its next beacon causes another dial
	}
	p.dial.nextAt = e.hintLoad.retryAt(now, p).Add(pause)
	e.ticks.markActive(p, p.dial.nextAt)
}
