package node

import (
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// A session on a reverse or relayed mailbox keeps probing the direct path. When a better
// connection is ready, the session resumes on it. Resuming repeats only a few recent messages, so
// senders are held back until the peer has confirmed the older ones, and nothing is lost.

// handoverState is the search for a more direct mailbox.
type handoverState struct {
	candidate *mailbox  // the probe, or a reverse connection in place of a relayed one; nil for none
	ready     bool      // next has finished its handshake, and senders are held back
	dueAt     mono.Time // when to probe; if ready, when to give up next
	backoff   time.Duration
}

// restartProbes schedules the first probe for a new mailbox of p.
func (e *Engine) restartProbes(now mono.Time, p *peer, fx *Effects) {
	e.cancelHandover(p, "the peer has a new mailbox", fx)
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
	h.backoff = min(max(2*h.backoff, firstProbeDelay), limit)
	h.dueAt = now.Add(h.backoff)
}

// probeSoon brings the next probe forward, because p has shown up at an address.
func (e *Engine) probeSoon(now mono.Time, p *peer) {
	if p.isIndirect() && p.handoverCandidate() == nil {
		h := &p.extra().handover
		h.dueAt = h.dueAt.Min(now.Add(firstProbeDelay))
		e.markActive(p, h.dueAt)
	}
}

// isIndirect reports whether p has an open mailbox that is reverse or relayed.
func (p *peer) isIndirect() bool { return p.canSend() && p.mailbox.path != Direct }

// isHandingOver reports whether whispers and shouts to p have to wait for a handover.
func (p *peer) isHandingOver() bool { return p.path.extra != nil && p.path.extra.handover.ready }

// handoverDue returns when tickHandover has something to do, or mono.Never.
func (p *peer) handoverDue() mono.Time {
	isDialing := p.handoverCandidate() != nil && !p.isHandingOver()
	if p.phase != phaseEntered || !p.isIndirect() || isDialing {
		return mono.Never
	}
	return p.extra().handover.dueAt
}

// tickHandover starts a probe, or gives up a handover for which the peer confirms too slowly.
func (e *Engine) tickHandover(now mono.Time, p *peer, fx *Effects) {
	switch {
	case now < p.handoverDue():
		e.continueHandover(now, p, fx)
	case p.isHandingOver():
		e.note(p.id, "session handover abandoned: the peer did not confirm its messages in time", "", fx)
		e.cancelHandover(p, "the handover timed out", fx)
		p.scheduleProbe(now)
		e.ping(now, p, fx) // when it is written, the driver wakes the senders that were held back
	default:
		p.scheduleProbe(now)
		isTaken := func(ep zre.Endpoint) bool { return e.endpointTaken(addrOf(ep), p.id) }
		if eps := slices.DeleteFunc(e.endpoints(p), isTaken); len(eps) > 0 {
			p.extra().handover.candidate, _ = e.newLink(now, eps, &outbound{peer: p}, fx)
		}
	}
}

// probeUp handles the end of the handshake of p's next mailbox.
func (e *Engine) probeUp(now mono.Time, p *peer, in *Up, fx *Effects) {
	h := &p.extra().handover
	if in.Peer != p.id {
		// Several hosts behind one NAT share an address, and may share a port.
		e.probeFailed(now, p, &Lost{Why: "a different node answered at that endpoint"}, fx)
		return
	}
	if h.candidate.path == Direct {
		p.dial.attempt = Attempt{}
	}
	p.rtt.connected(in.RoundTrip)
	h.ready = true
	h.dueAt = now.Add(e.cfg.Expired / 2) // the peer closes a connection without HELLO after Expired
	e.markActive(p, h.dueAt)
	e.continueHandover(now, p, fx)
}

// probeFailed handles the failure or the end of p's next mailbox.
func (e *Engine) probeFailed(now mono.Time, p *peer, in *Lost, fx *Effects) {
	h := &p.extra().handover
	heldSenders := h.ready
	if h.candidate.path == Direct {
		p.dial.attempt.failed(now, h.candidate, in)
	}
	e.cancelHandover(p, in.Why, fx)
	h.dueAt = now.Add(h.backoff)
	e.markActive(p, p.handoverDue())
	if heldSenders && p.canSend() {
		e.ping(now, p, fx) // see tickHandover
	}
}

// continueHandover moves p's session to its next mailbox once no message would be lost, or the
// current mailbox has broken. Until then it asks p to confirm what it has read.
func (e *Engine) continueHandover(now mono.Time, p *peer, fx *Effects) {
	if !p.isHandingOver() {
		return
	}
	h := &p.extra().handover
	if p.canSend() && len(e.resendableMsgs(p.mailbox)) < p.mailbox.unacked() {
		e.pingOnce(now, p, fx)
		return
	}
	e.dropMailbox(p.replacement, "the peer has a better path", fx)
	p.replacement = h.candidate
	h.candidate = nil
	h.ready = false
	e.replaceMailbox(now, p, netip.AddrPortFrom(p.replacement.local, 0), fx)
}

// cancelHandover drops p's next mailbox, if there is one.
func (e *Engine) cancelHandover(p *peer, why string, fx *Effects) {
	if p.handoverCandidate() == nil {
		return
	}
	h := &p.extra().handover
	e.dropMailbox(h.candidate, why, fx)
	h.candidate = nil
	h.ready = false
}
