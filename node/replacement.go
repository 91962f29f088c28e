package node

import (
	"net/netip"

	"github.com/zyremesh/go-zyre/internal/mono"
)

// replacementAddr returns the address of p's new mailbox. A relay does not reveal p's location, so
// switching to or from a relay does not count as a move.
func (p *peer) replacementAddr() netip.AddrPort {
	if p.canSend() && (p.mailbox.path == Relayed || p.replacement.path == Relayed) {
		return p.mailbox.remote
	}
	return p.replacement.remote
}

// replaceMailbox makes p's new mailbox, which has finished its handshake, the one in use. It
// resumes the session if it can, and otherwise starts another.
func (e *Engine) replaceMailbox(now mono.Time, p *peer, local netip.AddrPort, fx *Effects) {
	before := p.mailbox
	p.mailbox = p.replacement
	p.replacement = nil
	e.dropMailbox(before, "moved to "+p.mailbox.remote.String(), fx)
	if p.canResume(before) {
		e.requestResume(now, p, before, local, fx)
		return
	}
	e.endSession(now, p, ReasonReplaced, before, fx)
	e.greet(now, p, p.mailbox, local, fx)
	e.enter(now, p, fx)
}

// keepsMailbox reports whether p's mailbox is kept despite an unanswered PING, instead of being
// replaced by one to the address to. The reply may be queued behind other data. A mailbox whose
// messages cannot be resent gets more time, because replacing it ends the session.
func (e *Engine) keepsMailbox(now mono.Time, p *peer, to netip.AddrPort) bool {
	b := p.mailbox
	if !p.visible() || !p.canSend() || to.Port() != b.remote.Port() || b.localWasOurs && !e.ownsAddr(b.local) {
		return false
	}
	movedAt := b.progressReportedAt
	if !p.isMailboxSuspect() {
		movedAt = max(movedAt, p.recv.partArrivedAt)
	}
	switch {
	case now.Sub(movedAt) < leftAddrGrace*e.answerGrace(p):
		return true
	case now.Sub(b.readingReportedAt) < e.cfg.SlowPeer:
		return true // the connection works, and the PING waits for a slow application
	case e.canResendAll(b):
		return false
	case now.Sub(movedAt) < e.cfg.Evasive:
		return true
	case p.recv.token == 0:
		return now.Sub(b.queue.bulkWrittenAt) < e.cfg.Evasive && !e.hasMoved(now, p, to)
	}
	return now.Sub(p.pings.oldestAt()) < e.cfg.Expired && !e.hasMoved(now, p, to) && !p.hasLeftPath()
}

// hasMoved reports whether p has left the address of its mailbox for the address to. A second
// address, whose beacons are lost less often, does not count as a move.
func (e *Engine) hasMoved(now mono.Time, p *peer, to netip.AddrPort) bool {
	used := p.beaconAddr(p.mailbox.remote, p.key)
	other := p.beaconAddr(to, p.key)
	switch {
	case to == p.mailbox.remote:
		return false
	case used == nil || other == nil:
		return true
	case !other.returned && other.since > used.lastAt:
		return true // it has appeared in place of the used one
	}
	return now.Sub(max(used.lastAt, other.since)) > 2*e.beaconTimeout()
}

// migrationObsolete reports whether a dial to another address of p is no longer needed, because p
// has since answered on the current connection. If p runs another library, its inbox has already
// closed that connection in favor of the new one.
func (e *Engine) migrationObsolete(p *peer) bool {
	return p.profile.isGoZyre && p.canSend() && p.pings.allAnsweredAt > p.dial.lastAt &&
		(e.secure() || p.replacementAddr().Port() == p.mailbox.remote.Port())
}

// tickFailover dials p on all of its paths if its mailbox seems to be dead. A peer with a direct
// mailbox and no relay is left to migrateTo, which waits for a beacon.
func (e *Engine) tickFailover(now mono.Time, p *peer, fx *Effects) {
	if p.phase != phaseEntered || p.pings.unanswered == 0 || p.replacement != nil || p.recv.paused {
		return
	}
	if !p.isIndirect() && len(e.relaysTo(p)) == 0 {
		return
	}
	grace := e.answerGrace(p)
	isOverdue := now.Sub(max(p.mailbox.queue.pingSentAt(), p.pings.oldestAt())) >= grace && !p.mailbox.queue.isPingQueued(now, grace)
	isSuspect := now.Sub(p.liveness.lastHeard) >= grace || p.isMailboxSuspect()
	if !isOverdue || !isSuspect || now < p.dial.allowedAt() || e.keepsMailbox(now, p, p.mailbox.remote) {
		return
	}
	if e.canDial(p) {
		e.note(p.id, "the peer does not answer: trying its other paths", "", fx)
		e.recordDial(now, p)
		p.replacement = e.dialLink(now, e.endpoints(p), &outbound{peer: p}, fx)
	}
}

// hasLeftPath reports whether p has just failed over to a relay that our mailbox does not use. Then
// the mailbox's path is down and the network is not, so waiting for it only loses more messages.
func (p *peer) hasLeftPath() bool {
	return p.isMailboxSuspect() && p.path.inbound == Relayed && p.extra().inboundRelay != p.mailbox.relay
}
