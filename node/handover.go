package node

import (
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// A handover moves a session from a reverse or relayed mailbox that works to a more direct connection.
//
//  1. While the session is open, startProbe dials the peer directly, with exponential backoff. That
//     dial is called a probe. The probe, or a reverse connection that the peer offers in place of a
//     relayed one, is the candidate.
//  2. When the candidate connects, candidateUp closes the old mailbox, and resumes the session on the
//     candidate.
//
// Each direction has its own handover. Only a lossless session has one, because any other would end.

// handoverState is the search for a more direct mailbox.
type handoverState struct {
	candidate *mailbox      // the dial that may take over, or nil
	dueAt     mono.Time     // when to start the next probe
	backoff   time.Duration // the current time between probes; 0 for a new mailbox
}

// handoverCandidate returns the connection that may take over p's session, or nil.
func (p *peer) handoverCandidate() *mailbox {
	if p.path.extra == nil {
		return nil
	}
	return p.path.extra.handover.candidate
}

// restartProbes schedules the first probe for a new mailbox of p.
func (t *linkTable) restartProbes(now mono.Time, p *peer, fx *Effects) {
	t.cancelHandover(p, "the peer has a new mailbox", fx)
	if p.isIndirect() {
		p.extra().handover.backoff = 0
		p.scheduleProbe(now)
	}
}

// scheduleProbe schedules the next probe, with exponential backoff. A reverse connection is as
// fast as a direct one, so it is probed less often than a relay.
func (p *peer) scheduleProbe(now mono.Time) {
	limit := reverseProbeMax
	if p.route().Path == Relayed {
		limit = relayedProbeMax
	}
	h := &p.extra().handover
	h.backoff = backoff.Policy{First: firstProbeDelay, Max: limit}.Next(h.backoff)
	h.dueAt = now.Add(h.backoff)
}

// probeSoon brings the next probe forward, because there is a sign that p may now be reachable directly.
func (p *peer) probeSoon(now mono.Time, ticks *tickSchedule) {
	if p.isIndirect() && p.handoverCandidate() == nil {
		h := &p.extra().handover
		h.dueAt = h.dueAt.Min(now.Add(firstProbeDelay))
		ticks.markActive(p, h.dueAt)
	}
}

// isIndirect reports whether p has an open mailbox that is reverse or relayed.
func (p *peer) isIndirect() bool { return p.canSend() && p.mailbox.path != Direct }

// probeDue returns when to start the next probe, or mono.Never.
func (p *peer) probeDue() mono.Time {
	if p.isConnected() && p.isLossless() && p.isIndirect() && p.handoverCandidate() == nil {
		return p.extra().handover.dueAt
	}
	return mono.Never
}

// startProbe dials p's own endpoints, without falling back to a relay.
func (e *Engine) startProbe(now mono.Time, p *peer, fx *Effects) {
	p.scheduleProbe(now)
	isTaken := func(ep zre.Endpoint) bool { return e.endpointTaken(addrOf(ep), p.id) }
	endpoints := slices.DeleteFunc(p.endpoints(e.statics), isTaken)
	if len(endpoints) > 0 {
		p.extra().handover.candidate, _ = e.newLink(now, endpoints, &outbound{peer: p}, fx)
	}
}

// candidateUp resumes p's session on the candidate, which has connected.
func (e *Engine) candidateUp(now mono.Time, p *peer, in *Up, fx *Effects) {
	h := &p.extra().handover
	if in.Peer != p.id {
		// Several hosts behind one NAT share an address, and may share a port.
		e.candidateFailed(now, p, &Lost{Why: "a different node answered at that endpoint"}, fx)
		return
	}
	if h.candidate.path == Direct {
		p.dial.failure = nil
	}
	p.rtt.connected(in.RoundTrip)
	e.links.dropReplacement(p, "the peer has a better path", fx)
	p.replacement = h.candidate
	h.candidate = nil
	e.replaceMailbox(now, p, netip.AddrPortFrom(p.replacement.local, 0), fx)
}

// candidateFailed handles a candidate that has failed to connect.
func (e *Engine) candidateFailed(now mono.Time, p *peer, in *Lost, fx *Effects) {
	h := &p.extra().handover
	if h.candidate.path == Direct {
		p.dial.failed(now, h.candidate, in)
	}
	e.links.cancelHandover(p, in.Why, fx)
	h.dueAt = now.Add(h.backoff)
	e.ticks.markActive(p, p.probeDue())
}

// cancelHandover closes p's candidate, if there is one. The session stays on its mailbox.
func (t *linkTable) cancelHandover(p *peer, why string, fx *Effects) {
	if p.handoverCandidate() == nil {
		return
	}
	h := &p.extra().handover
	t.dropMailbox(h.candidate, why, fx)
	h.candidate = nil
}
