package node

import (
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/fairshare"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/internal/transport/loopback"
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

// hintLoad caches counts of the peers that are known only by hints. Counting scans all peers, which a
// burst of hints must not cause for each hint.
type hintLoad struct {
	countedAt mono.Time // when peers and dials were last counted
	peers     int       // the number of such peers at countedAt
	dials     int       // their dials in progress at countedAt, plus those started since
	fullUntil mono.Time // until then, no further such peer is added
}

// recount updates the counts, at most once per instant.
func (h *hintLoad) recount(now mono.Time, all []*peer) {
	if h.countedAt == now {
		return
	}
	h.countedAt = now
	h.dials = 0
	h.peers = 0
	for _, p := range all {
		if !p.hintOnly() {
			continue
		}
		h.peers++
		if p.mailbox != nil && !p.mailbox.open {
			h.dials++
		}
	}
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
		delete(e.leaves.others, in.ID)
		if p != nil {
			e.withdrawHint(now, p, in.Source, fx)
		}
		return
	}
	if e.isKnownLeaf(in.ID, in.Key) {
		return
	}
	if why := e.checkHint(p, in); why != "" {
		e.note(in.ID, why, in.Endpoints[0].String(), fx)
		e.hintExpired(in.ID, fx)
		return
	}
	eps := slices.DeleteFunc(slices.Clone(in.Endpoints), func(ep zre.Endpoint) bool { return !e.isDialable(ep) })
	if len(eps) == 0 {
		e.note(in.ID, "hint ignored: its endpoint is on this host, or cannot be dialed", in.Endpoints[0].String(), fx)
		e.hintExpired(in.ID, fx)
		return
	}
	if p == nil {
		if !e.roomForHint(now, fx) {
			e.note(in.ID, "hint ignored: peers known only from hints already fill half of Limits.Peers, and none of them has failed", eps[0].String(), fx)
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
		p.dial.nextAt = now.Add(e.answerGrace(p))
		e.markActive(p, p.dial.nextAt)
	}
	e.markActive(p, e.deadline(p))
}

// isDialable reports whether an endpoint in a hint can belong to another node. Our own inbox
// cannot, nor can an address that means another host to each node.
func (e *Engine) isDialable(ep zre.Endpoint) bool {
	addr, literal := ep.Addr()
	switch {
	case ep.Host == "*":
		return false
	case addr.IsLoopback(), !literal && loopback.MayBe(ep):
		usesLoopback := slices.ContainsFunc(e.hostAddrs, func(own netip.Prefix) bool { return own.Addr().IsLoopback() })
		return usesLoopback && !e.isOwnInbox(addrOf(ep))
	case !literal:
		return true
	case addr.IsUnspecified(), addr.IsMulticast(), addr.Is6() && addr.IsLinkLocalUnicast() && addr.Zone() == "":
		return false
	}
	return !e.isOwnInbox(addrOf(ep))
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
		p.deadlines.goneCheck = now.Add(2 * e.answerGrace(p))
		e.markActive(p, p.deadlines.goneCheck)
	case !p.visible() && !p.recv.helloReceived && !p.canSend() && len(e.endpoints(p)) == 0:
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
	if grace := e.answerGrace(p); p.canSend() && p.mailbox.queue.isPingQueued(now, grace) {
		p.deadlines.goneCheck = now.Add(grace)
		return false
	}
	e.note(p.id, "peer was reported gone and does not answer", "", fx)
	e.removePeer(now, p, ReasonExpired, fx)
	return true
}

// countHintOnly returns the number of peers that are known only by hints.
func (e *Engine) countHintOnly() int {
	n := 0
	for _, p := range e.peers.sorted {
		if p.hintOnly() {
			n++
		}
	}
	return n
}

// roomForHint limits the peers that are known only by hints. If there is no room, it caches that
// result briefly instead of scanning all peers again, so that a burst of hints stays cheap.
func (e *Engine) roomForHint(now mono.Time, fx *Effects) bool {
	if now < e.hintLoad.fullUntil {
		return false
	}
	if e.countHintOnly() < max(1, e.cfg.Limits.Peers/2) || e.evictHintOnly(now, fx) {
		return true
	}
	e.hintLoad.fullUntil = now.Add(hintDialDelay)
	return false
}

// evictHintOnly makes room for a hint. Of the peers that are known only by hints and did not
// answer the last dial, it forgets the oldest. False hints therefore block valid ones only until
// their dials have failed.
func (e *Engine) evictHintOnly(now mono.Time, fx *Effects) bool {
	var oldest *peer
	for _, p := range e.peers.sorted {
		hasFailed := p.hintOnly() && p.mailbox == nil && p.dial.attempt.Failed != ""
		if !hasFailed {
			continue
		}
		if oldest == nil || p.addrs.hints[0].at < oldest.addrs.hints[0].at {
			oldest = p
		}
	}
	if oldest != nil {
		e.removePeer(now, oldest, ReasonExpired, fx)
	}
	return oldest != nil
}

// hintOnly reports whether p is known only by hints.
func (p *peer) hintOnly() bool {
	return !p.recv.helloReceived && len(p.addrs.beacons) == 0 && len(p.addrs.hints) > 0
}

// mayDialHint limits the concurrent dials to peers that are known only by hints: false hints must
// not trigger a thousand concurrent dials.
func (e *Engine) mayDialHint(now mono.Time, p *peer) bool {
	if !p.hintOnly() {
		return true
	}
	e.hintLoad.recount(now, e.peers.sorted)
	if e.hintLoad.dials >= maxHintDials {
		p.dial.nextAt = now.Add(hintDialDelay)
		return false
	}
	return true
}

// retryAt returns when to dial a peer again that could not be reached.
func (e *Engine) retryAt(now mono.Time, p *peer) mono.Time {
	if !p.hintOnly() || e.hintLoad.peers <= manyHints {
		return now.Add(p.dial.backoff)
	}
	at := now.Add(manyHintsBackoff)
	return at - at%mono.Time(hintDialDelay)
}

// hintDialCost returns how much of maxHintDials a dial of p uses.
func (p *peer) hintDialCost() int {
	if p.hintOnly() {
		return 1
	}
	return 0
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
		p.dial.nextAt = now.Add(dialBackoffMax)
	}
	return eps
}

// migrateToHint returns the endpoint of a newer hint if a connected peer does not answer at
// the one in use.
func (e *Engine) migrateToHint(now mono.Time, p *peer) (netip.AddrPort, bool) {
	if !p.canSend() || p.replacement != nil || p.pings.unanswered == 0 {
		return netip.AddrPort{}, false
	}
	grace := e.answerGrace(p)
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

// dropHintsAt removes an endpoint from p's hints, as b has found another node there.
func (p *peer) dropHintsAt(b *mailbox) {
	for i := range p.addrs.hints {
		p.addrs.hints[i].endpoints = slices.DeleteFunc(p.addrs.hints[i].endpoints, func(ep zre.Endpoint) bool {
			wasOnlyCandidate := len(b.endpoints) == 1 && ep == b.endpoints[0] // so a host name matches too
			return addrOf(ep) == b.remote || wasOnlyCandidate
		})
	}
	p.addrs.hints = slices.DeleteFunc(p.addrs.hints, func(h hint) bool { return len(h.endpoints) == 0 })
}

// hintExpired notifies the driver that the hints for a peer did not lead to a connection.
func (e *Engine) hintExpired(id zre.ID, fx *Effects) {
	fx.Lapses = append(fx.Lapses, HintExpired{Peer: id})
}
