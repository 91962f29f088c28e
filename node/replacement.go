package node

import (
	"net/netip"

	"github.com/zyremesh/go-zyre/internal/mono"
)

// newAddr returns the address of p's new mailbox. A relay does not reveal p's location, so
// switching to or from a relay does not count as a move.
func (p *peer) newAddr() netip.AddrPort {
	if p.canSend() && (p.box.path == Relayed || p.newBox.path == Relayed) {
		return p.box.remote
	}
	return p.newBox.remote
}

// replaceMailbox makes p's new mailbox, which has finished its handshake, the one in use. It
// resumes the session if it can, and otherwise starts another.
func (e *Engine) replaceMailbox(now mono.Time, p *peer, local netip.AddrPort, fx *Effects) {
	before := p.box
	p.box = p.newBox
	p.newBox = nil
	e.dropMailbox(before, "moved to "+p.box.remote.String(), fx)
	if p.canResume(before) {
		e.resumeSession(now, p, before, local, fx)
		return
	}
	e.endSession(now, p, ReasonReplaced, before, fx)
	e.greet(now, p, p.box, local, fx)
	e.enter(now, p, fx)
}

// keepsMailbox reports whether p's mailbox is kept despite an unanswered PING, instead of being
// replaced by one to the address to. The reply may be queued behind other data. A mailbox whose
// messages cannot be resent gets more time, because replacing it ends the session.
func (e *Engine) keepsMailbox(now mono.Time, p *peer, to netip.AddrPort) bool {
	b := p.box
	if !p.visible() || !p.canSend() || to.Port() != b.remote.Port() || b.localOwned && !e.ownsAddr(b.local) {
		return false
	}
	movedAt := b.confirmedAt
	if p.live.mailboxSuspectAt == mono.Never {
		movedAt = max(movedAt, p.link.receivingAt)
	}
	switch {
	case now.Sub(movedAt) < leftAddrGrace*e.answerGrace(p):
		return true
	case now.Sub(b.readingAt) < e.cfg.SlowPeer:
		return true // the connection works, and the PING waits for a slow application
	case e.canResendAll(b):
		return false
	case now.Sub(movedAt) < e.cfg.Evasive:
		return true
	case p.recv.token == 0:
		return now.Sub(b.bulkAt) < e.cfg.Evasive && !e.hasMoved(now, p, to)
	}
	return now.Sub(p.oldestPingAt()) < e.cfg.Expired && !e.hasMoved(now, p, to) && !p.hasLeftPath()
}

// hasMoved reports whether p has left the address of its mailbox for the address to. A second
// address, whose beacons are lost less often, does not count as a move.
func (e *Engine) hasMoved(now mono.Time, p *peer, to netip.AddrPort) bool {
	used := p.beaconAddr(p.box.remote, p.key)
	other := p.beaconAddr(to, p.key)
	switch {
	case to == p.box.remote:
		return false
	case used == nil || other == nil:
		return true
	case !other.returned && other.since > used.last:
		return true // it has appeared in place of the used one
	}
	return now.Sub(max(used.last, other.since)) > 2*e.beaconTimeout()
}

// migrationObsolete reports whether a dial to another address of p is no longer needed, because p
// has since answered on the current connection. If p runs another library, its inbox has already
// closed that connection in favor of the new one.
func (e *Engine) migrationObsolete(p *peer) bool {
	return p.profile.sameLib && p.canSend() && p.live.allAnsweredAt > p.dial.last &&
		(e.secure() || p.newAddr().Port() == p.box.remote.Port())
}

// tickFailover dials p on all of its paths if its mailbox seems to be dead. A peer with a direct
// mailbox and no relay is left to migrateTo, which waits for a beacon.
func (e *Engine) tickFailover(now mono.Time, p *peer, fx *Effects) {
	if p.phase != phaseEntered || p.live.openPings == 0 || p.newBox != nil || p.recv.paused {
		return
	}
	if !p.isIndirect() && len(e.relaysTo(p)) == 0 {
		return
	}
	grace := e.answerGrace(p)
	isOverdue := now.Sub(max(p.box.pingSentAt(), p.oldestPingAt())) >= grace && !p.box.pingQueued(now, grace)
	isSuspect := now.Sub(p.live.lastHeard) >= grace || p.live.mailboxSuspectAt != mono.Never
	if !isOverdue || !isSuspect || now < p.dial.last.Add(p.dial.backoff) || e.keepsMailbox(now, p, p.box.remote) {
		return
	}
	if e.canDial(p) {
		e.note(p.id, "the peer does not answer: trying its other paths", "", fx)
		e.recordDial(now, p)
		p.newBox = e.dialLink(now, e.endpoints(p), &outbound{peer: p}, fx)
	}
}

// hasLeftPath reports whether p has just failed over to a relay that our mailbox does not use. Then
// the mailbox's path is down and the network is not, so waiting for it only loses more messages.
func (p *peer) hasLeftPath() bool {
	return p.live.mailboxSuspectAt != mono.Never && p.path.in == Relayed && p.extra().inRelay != p.box.relay
}
