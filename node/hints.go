package node

import (
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// hint is an unauthenticated claim by one source about where a peer can be dialed.
type hint struct {
	source    string          // Found.Source, or relaySource
	endpoints []zre.Endpoint  // may be empty for an introduction
	key       curve.Key       // the peer's key according to the source; zero unless secure
	at        mono.Time       // when the hint arrived
	owner     fairshare.Owner // who runs the relay; zero unless the hint is an introduction
}

// found handles a hint. A hint is weaker evidence than a beacon: the peer is dialed until
// Config.Expired has passed without a message from it, and a working connection is kept.
func (e *Engine) found(now mono.Time, in *Found, fx *Effects) {
	if in.ID == e.cfg.ID {
		e.foundOwnID(now, in)
		return
	}
	if in.ID.IsZero() {
		return
	}
	p := e.peers.get(in.ID)
	if len(in.Endpoints) == 0 {
		e.leaves.forget(in.ID)
		if p != nil {
			e.withdrawHint(now, p, in.Source, fx)
		}
		return
	}
	if e.leaves.isKnownLeaf(in.ID, in.Key) {
		return
	}
	if why := e.cfg.checkHint(p, in.Key); why != "" {
		fx.note(in.ID, why, in.Endpoints[0].String())
		fx.hintExpired(in.ID)
		return
	}
	eps := e.host.dialable(in.Endpoints)
	if len(eps) == 0 {
		fx.note(in.ID, "hint ignored: its endpoint is on this host, or cannot be dialed", in.Endpoints[0].String())
		fx.hintExpired(in.ID)
		return
	}
	if p == nil {
		if !e.roomForHint(now, fx) {
			fx.note(in.ID, "hint ignored: peers known only from hints already fill half of Limits.Peers, and none of them has failed", eps[0].String())
			fx.Lapses = append(fx.Lapses, HintExpired{in.ID, true})
			return
		}
		p = e.discover(now, in.ID, fx)
		if p == nil {
			fx.Lapses = append(fx.Lapses, HintExpired{in.ID, true})
			return
		}
	}
	p.addrs.hints = slices.DeleteFunc(p.addrs.hints, func(h hint) bool { return h.source == in.Source })
	p.addrs.hinted = true
	p.addrs.hints = append(p.addrs.hints, hint{source: in.Source, endpoints: eps[:min(len(eps), maxBeaconAddrs)], key: in.Key, at: now})
	switch {
	case e.adoptStatic(now, p, fx):
	case p.needsDial():
		e.scheduleHintDial(now, p)
	case p.isConnected() && p.pings.unanswered == 0 && !containsAddr(eps, p.mailbox.remote):
		// The peer may have moved: see migrateToHint.
		e.ping(now, p, fx)
		p.dial.nextAt = now.Add(p.answerGrace(e.cfg))
		e.ticks.markActive(p, p.dial.nextAt)
	}
	e.ticks.markActive(p, e.deadline(p))
}

// gossipSource is Found.Source for the hints of gossip hubs.
const gossipSource = "gossip"

// withdrawHint removes a source's hint. A connected peer gets a PING to check that it is still there.
// A peer that was known only by this hint is forgotten. A gossip hub also withdraws its hint after a short
// outage, so that does not end a lossless session.
func (e *Engine) withdrawHint(now mono.Time, p *peer, source string, fx *Effects) {
	p.addrs.hints = slices.DeleteFunc(p.addrs.hints, func(h hint) bool { return h.source == source })
	switch {
	case source == gossipSource && p.outlastsOutages():
	case p.isConnected() && p.canSend() && !p.recv.paused && p.deadlines.goneCheck == mono.Never:
		e.pingOnce(now, p, fx)
		p.deadlines.reportedGoneAt = now
		p.deadlines.goneCheck = now.Add(2 * p.answerGrace(e.cfg))
		e.ticks.markActive(p, p.deadlines.goneCheck)
	case !p.visible() && !p.recv.helloReceived && !p.canSend() && len(p.endpoints(e.statics)) == 0:
		e.removePeer(now, p, ReasonExpired, fx)
	}
}

// tickReportedGone checks a peer that a source has reported gone. If nothing was received from the
// peer since, its session ends, and tickReportedGone reports true.
func (e *Engine) tickReportedGone(now mono.Time, p *peer, fx *Effects) bool {
	p.deadlines.goneCheck = mono.Never
	if !p.visible() || p.recv.paused || max(p.liveness.lastHeard, p.mailbox.reportedAt()) > p.deadlines.reportedGoneAt {
		return false
	}
	if p.isThirdParty() && p.mailbox.unacked() > 0 {
		return false // the PING may be waiting behind those messages
	}
	if grace := p.answerGrace(e.cfg); p.canSend() && p.mailbox.queue.isPingQueued(now, grace) {
		p.deadlines.goneCheck = now.Add(grace)
		return false
	}
	fx.note(p.id, "peer was reported gone and does not answer", "")
	e.removePeer(now, p, ReasonExpired, fx)
	return true
}

// roomForHint reports whether another peer may be added that is known only by hints, and makes room for it.
func (e *Engine) roomForHint(now mono.Time, fx *Effects) bool {
	evicted, ok := e.hintLoad.admit(now, e.peers.sorted)
	if evicted != nil {
		e.removePeer(now, evicted, ReasonExpired, fx)
	}
	return ok
}

// hintOnly reports whether p is known only by hints.
func (p *peer) hintOnly() bool {
	return !p.recv.helloReceived && len(p.addrs.beacons) == 0 && len(p.addrs.hints) > 0
}

// withoutTaken removes the endpoints that other peers use. A dial there would end their
// session, and hints may be old. An endpoint that is taken now may be free later.
func (e *Engine) withoutTaken(now mono.Time, p *peer, eps []zre.Endpoint) []zre.Endpoint {
	all := len(eps)
	eps = slices.DeleteFunc(eps, func(ep zre.Endpoint) bool {
		if p.hintOnly() {
			return e.endpointTaken(addrOf(ep), p.id)
		}
		return e.isThirdPartyInbox(addrOf(ep), p.id)
	})
	if len(eps) == 0 && all > 0 {
		p.dial.nextAt = now.Add(dialBackoff.Max)
	}
	return eps
}

// migrateToHint returns the endpoint of a newer hint if a connected peer does not answer at
// the one in use.
func (e *Engine) migrateToHint(now mono.Time, p *peer) (netip.AddrPort, bool) {
	if !p.canSend() || p.replacement != nil || p.pings.unanswered == 0 {
		return netip.AddrPort{}, false
	}
	grace := p.answerGrace(e.cfg)
	isOverdue := now.Sub(p.pings.lastAt) >= grace && !p.mailbox.queue.isPingQueued(now, grace)
	if !isOverdue || !p.isSilentFor(now, grace) {
		return netip.AddrPort{}, false
	}
	for _, h := range p.addrs.hints {
		isNewerThanMailbox := h.at > p.hello.sentAt
		if h.key != p.key || !isNewerThanMailbox {
			continue
		}
		for _, ep := range h.endpoints {
			if to := addrOf(ep); to.IsValid() && to != p.mailbox.remote && !e.endpointTaken(to, p.id) {
				return to, true
			}
		}
	}
	return netip.AddrPort{}, false
}

// hintEndpoints returns the endpoints in p's hints that have the key in use, latest first.
func (p *peer) hintEndpoints() []zre.Endpoint {
	var eps []zre.Endpoint
	for i := range p.addrs.hints {
		if h := &p.addrs.hints[len(p.addrs.hints)-1-i]; h.key == p.key {
			eps = append(eps, h.endpoints...)
		}
	}
	return eps
}

// dropHintsAt removes an endpoint from the peer's hints, as b has found another node there.
func (a *addresses) dropHintsAt(b *mailbox) {
	for i := range a.hints {
		a.hints[i].endpoints = slices.DeleteFunc(a.hints[i].endpoints, func(ep zre.Endpoint) bool {
			wasOnlyCandidate := len(b.endpoints) == 1 && ep == b.endpoints[0] // so a host name matches too
			return addrOf(ep) == b.remote || wasOnlyCandidate
		})
	}
	a.hints = slices.DeleteFunc(a.hints, func(h hint) bool { return len(h.endpoints) == 0 })
}
