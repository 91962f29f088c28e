package node

import (
	"net/netip"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// A mailbox can break without any error on our side. It is suspect when the peer has had to replace its
// own, because both may have broken together. In a lossless session, it is also suspect when the peer's
// connection breaks, when acknowledgments stop, and when the peer is SILENT. A suspect mailbox is
// replaced unless the peer answers a PING that we sent on it, or acknowledges on it.

// suspectMailbox starts to test p's open mailbox, unless that is in progress.
func (e *Engine) suspectMailbox(now mono.Time, p *peer, fx *Effects) {
	if p.isMailboxSuspect() {
		return
	}
	p.liveness.mailboxSuspectSince = now
	p.mailbox.ackAwaitedSince = now
	e.ping(now, p, fx) // even if a PING is unanswered: the peer may have read that one before the break
}

// tickSuspicion suspects the mailbox of a lossless session that shows no sign of working. A new connection
// loses nothing, and after a long outage, TCP may not retransmit before the session expires.
func (e *Engine) tickSuspicion(now mono.Time, p *peer, fx *Effects) {
	if !p.isConnected() || !p.isLossless() {
		return
	}
	isSilent := p.liveness.state == StateSilent && now.Sub(p.mailbox.ackAwaitedSince) >= ackTimeout
	if isSilent || now >= p.ackDeadline() {
		e.suspectMailbox(now, p, fx)
	}
}

// checkOwnMailbox tests our mailbox with a PING, after accepting p's request to resume. If that stays
// unanswered, suspectTarget dials a replacement. If h shows that p has moved or receives nothing, one is
// dialed right away, and replacementObsolete drops it should the PING be answered after all.
func (e *Engine) checkOwnMailbox(now mono.Time, p *peer, h *peerHello, fx *Effects) {
	if p.canSend() && !p.mailbox.awaitsResumeAck {
		e.suspectMailbox(now, p, fx)
	}
	if p.isIndirect() {
		p.probeSoon(now, &e.ticks) // tickFailover and reversed replace a dead indirect mailbox
		return
	}
	if p.mailbox == nil || len(p.addrs.offered) == 0 || h.from.path == Relayed {
		return
	}
	isStillAtOurAddr := h.from.remote == p.mailbox.remote.Addr() || containsAddr(p.addrs.offered, p.mailbox.remote)
	isAlreadyRepairing := !p.canSend() || p.mailbox.awaitsResumeAck || p.replacement != nil
	switch {
	case !isStillAtOurAddr:
		e.followPeer(now, p, p.addrs.offered, fx)
	case h.session.hearsNothing && !isAlreadyRepairing:
		e.followPeer(now, p, []zre.Endpoint{endpointOf(p.mailbox.remote)}, fx)
	}
}

// followPeer dials p at endpoints, unless a dial to one of them is already in progress.
func (e *Engine) followPeer(now mono.Time, p *peer, endpoints []zre.Endpoint, fx *Effects) {
	const why = "peer has moved to another endpoint"
	if p.session == sessionResuming {
		dial := p.mailbox
		if !overlap(endpoints, dial.endpoints) && !p.isReversing() {
			e.links.dropMailbox(dial, why, fx)
			e.dialToResume(now, p, dial, endpoints, fx)
		}
		return
	}
	if p.replacement == nil || !overlap(endpoints, p.replacement.endpoints) {
		e.links.dropReplacement(p, why, fx)
		e.dialReplacement(now, p, endpoints, fx)
	}
}

// suspectTarget returns the address of p's suspect mailbox, and true, if its PING is overdue.
func (p *peer) suspectTarget(now mono.Time, cfg *Config) (netip.AddrPort, bool) {
	if now < p.redialSuspectAt(cfg) || p.mailbox.queue.isPingQueued(now, p.answerGrace(cfg)) {
		return netip.AddrPort{}, false
	}
	return p.mailbox.remote, true
}

// redialSuspectAt returns when suspectTarget will report true, or mono.Never.
func (p *peer) redialSuspectAt(cfg *Config) mono.Time {
	if !p.isMailboxSuspect() || !p.canSend() || p.replacement != nil {
		return mono.Never
	}
	return max(p.liveness.mailboxSuspectSince, p.mailbox.queue.pingSentAt()).Add(p.answerGrace(cfg))
}
