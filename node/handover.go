package node

import (
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/backoff"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// A handover moves a session from a reverse or relayed mailbox that works to a more direct connection.
//
//  1. While the session is open, tickHandover dials the peer directly, with exponential backoff. That
//     dial is called a probe. The probe, or a reverse connection that the peer offers in place of a
//     relayed one, is the candidate.
//  2. When the candidate connects, candidateUp puts the session in sessionChangingPaths. New whispers and
//     shouts wait, and nothing is sent on the candidate yet. Switching now could lose messages,
//     unless the session is lossless.
//  3. continueHandover sends PINGs on the old mailbox, until the peer has acknowledged every message
//     that cannot be resent. In a lossless session, that is the case from the start.
//  4. completeHandover closes the old mailbox, and resumes the session on the candidate.
//
// If the candidate breaks, or step 3 takes half of Config.Expired, the session is open again on the old
// mailbox. If the old mailbox breaks, step 4 follows immediately. Each direction has its own handover.

// handoverState is the search for a more direct mailbox.
type handoverState struct {
	// candidate is the connection that may take over, or nil. It has connected if the session is in
	// sessionChangingPaths, and is still dialing otherwise.
	candidate *mailbox
	// dueAt is when to start the next probe or, in sessionChangingPaths, when to give up the candidate.
	dueAt   mono.Time
	backoff time.Duration // the current time between probes; 0 for a new mailbox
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

// handoverDue returns when tickHandover has something to do, or mono.Never.
func (p *peer) handoverDue() mono.Time {
	awaitsNextProbe := p.session == sessionOpen && p.isIndirect() && p.handoverCandidate() == nil
	if awaitsNextProbe || p.session == sessionChangingPaths {
		return p.extra().handover.dueAt
	}
	return mono.Never
}

// tickHandover starts a probe, or advances or abandons a handover.
func (e *Engine) tickHandover(now mono.Time, p *peer, fx *Effects) {
	isDue := now >= p.handoverDue()
	isChangingPaths := p.session == sessionChangingPaths
	switch {
	case isChangingPaths && !isDue:
		e.continueHandover(now, p, fx)
	case isChangingPaths:
		fx.note(p.id, "session handover abandoned: the peer did not confirm its messages in time", "")
		e.links.cancelHandover(p, "the handover timed out", fx)
		p.scheduleProbe(now)
		e.wakeSenders(now, p, fx)
	case isDue:
		e.startProbe(now, p, fx)
	}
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

// candidateUp handles a candidate that has connected.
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
	h.dueAt = now.Add(e.cfg.Expired / 2) // the peer closes a connection without HELLO after Expired
	e.ticks.markActive(p, h.dueAt)
	if p.session == sessionResuming {
		e.completeHandover(now, p, fx) // the old mailbox broke during the dial, so waiting gains nothing
		return
	}
	p.session = sessionChangingPaths
	e.continueHandover(now, p, fx)
}

// candidateFailed handles a candidate that has failed to connect, or has broken.
func (e *Engine) candidateFailed(now mono.Time, p *peer, in *Lost, fx *Effects) {
	h := &p.extra().handover
	wasChangingPaths := p.session == sessionChangingPaths
	if h.candidate.path == Direct {
		p.dial.failed(now, h.candidate, in)
	}
	e.links.cancelHandover(p, in.Why, fx)
	h.dueAt = now.Add(h.backoff)
	e.ticks.markActive(p, p.handoverDue())
	if wasChangingPaths {
		e.wakeSenders(now, p, fx)
	}
}

// continueHandover completes p's handover if no message would be lost, and otherwise asks p for an
// acknowledgment. It runs after each acknowledgment, and does nothing outside sessionChangingPaths.
func (e *Engine) continueHandover(now mono.Time, p *peer, fx *Effects) {
	if p.session != sessionChangingPaths {
		return
	}
	if !p.mailbox.canResendAll() {
		e.pingOnce(now, p, fx)
		return
	}
	e.completeHandover(now, p, fx)
}

// completeHandover resumes p's session on the candidate, which has connected.
func (e *Engine) completeHandover(now mono.Time, p *peer, fx *Effects) {
	h := &p.extra().handover
	e.links.dropReplacement(p, "the peer has a better path", fx)
	p.replacement = h.candidate
	h.candidate = nil
	e.replaceMailbox(now, p, netip.AddrPortFrom(p.replacement.local, 0), fx)
}

// cancelHandover closes p's candidate, if there is one. The session stays on its mailbox.
func (t *linkTable) cancelHandover(p *peer, why string, fx *Effects) {
	if p.handoverCandidate() == nil {
		return
	}
	h := &p.extra().handover
	t.dropMailbox(h.candidate, why, fx)
	h.candidate = nil
	if p.session == sessionChangingPaths {
		p.session = sessionOpen
	}
}

// wakeSenders releases the senders that waited for a handover that was canceled. The driver retries
// them whenever it has written something, so a PING suffices.
func (e *Engine) wakeSenders(now mono.Time, p *peer, fx *Effects) { e.ping(now, p, fx) }
