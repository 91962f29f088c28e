package node

import (
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// checkReturnPath checks this node's mailbox after the peer has lost its own, as it may be broken
// too. It checks with a PING: see redialSuspect. The peer is dialed immediately if it receives
// nothing from us, or if its HELLO came from an address other than the one we dialed. If it has
// both addresses, it answers the PING, and the dial is dropped, see migrationObsolete.
func (e *Engine) checkReturnPath(now mono.Time, p *peer, l *inbound, unheard bool, fx *Effects) {
	if p.canSend() && !p.mailbox.awaitsResumeAck && !p.isMailboxSuspect() {
		p.liveness.mailboxSuspectSince = now
		e.ping(now, p, fx) // even if a PING is outstanding, which the peer may have read earlier
	}
	if p.isIndirect() {
		e.probeSoon(now, p) // if the mailbox is dead, see tickFailover and reversed
		return
	}
	if p.mailbox == nil || len(p.addrs.offered) == 0 || l.path == Relayed {
		return
	}
	to := p.addrs.offered
	if l.remote == p.mailbox.remote.Addr() || slices.ContainsFunc(to, func(ep zre.Endpoint) bool { return addrOf(ep) == p.mailbox.remote }) {
		if !unheard || !p.canSend() || p.mailbox.awaitsResumeAck || p.replacement != nil {
			return
		}
		to = []zre.Endpoint{endpointOf(p.mailbox.remote)}
	}
	if p.reconnecting() {
		if broken := p.mailbox; !overlap(to, broken.endpoints) && !p.isReversing() {
			e.dropMailbox(broken, "peer has moved to another endpoint", fx)
			e.dialToResume(now, p, broken, to, fx)
		}
		return
	}
	if p.replacement != nil && overlap(to, p.replacement.endpoints) {
		return
	}
	e.dropMailbox(p.replacement, "peer has moved to another endpoint", fx)
	e.recordDial(now, p)
	p.replacement = e.dialLink(now, to, &outbound{peer: p}, fx)
}

// overlap reports whether a and b have an endpoint in common.
func overlap(a, b []zre.Endpoint) bool {
	return slices.ContainsFunc(a, func(ep zre.Endpoint) bool { return slices.Contains(b, ep) })
}

// redialSuspect reports whether to dial p again at the same address: p has lost its mailbox to
// us and did not answer over ours in time.
func (e *Engine) redialSuspect(now mono.Time, p *peer) (netip.AddrPort, bool) {
	if at := e.redialSuspectAt(p); now < at || p.mailbox.queue.isPingQueued(now, e.answerGrace(p)) {
		return netip.AddrPort{}, false
	}
	return p.mailbox.remote, true
}

// redialSuspectAt returns when redialSuspect will report true, or mono.Never if no mailbox is
// suspect.
func (e *Engine) redialSuspectAt(p *peer) mono.Time {
	if !p.isMailboxSuspect() || !p.canSend() || p.replacement != nil {
		return mono.Never
	}
	return max(p.liveness.mailboxSuspectSince, p.mailbox.queue.pingSentAt()).Add(e.answerGrace(p))
}
