package node

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/internal/transport/loopback"
	"github.com/zyremesh/go-zyre/zre"
)

// introduction is a relay's claim that it has a session with a peer, and forwards to it. Like any
// hint, it is unauthenticated, but it does not expire: it holds until the relay withdraws it or
// exits.
type introduction struct {
	id        zre.ID         // the introduced peer
	key       curve.Key      // zero unless secure
	endpoints []zre.Endpoint // where it may be dialed directly; at most maxOffered, and may be empty
}

// introductionIndex finds the introductions that this node has received. Each relay's own list is in
// its pathExtra.
type introductionIndex struct {
	relays []*peer // entered peers that have introduced others in their session, sorted by ID
	count  int     // total length of their lists; at most maxIntroductions
	// retryAt is when to add introduced peers to the peer table again, after they have exited or found
	// no room. It is mono.Never if there are none.
	retryAt mono.Time
}

// contains reports whether any relay has introduced the peer id.
func (x *introductionIndex) contains(id zre.ID) bool {
	return slices.ContainsFunc(x.relays, func(relay *peer) bool {
		_, found := relay.findIntroduction(id)
		return found
	})
}

// relaySource is the source of the hints that come from introductions.
const relaySource = "relay"

func isIntroduction(h hint) bool { return h.source == relaySource }

// findIntroduction returns where the introduction of id by p is, or belongs.
func (p *peer) findIntroduction(id zre.ID) (int, bool) {
	return slices.BinarySearchFunc(p.introductions(), id, func(in introduction, id zre.ID) int { return in.id.Compare(id) })
}

// parseIntroduction reads the arguments of verbPeer.
func (e *Engine) parseIntroduction(text string) (in introduction, ok bool) {
	words := strings.Fields(text)
	if len(words) < 2 {
		return in, false
	}
	var err error
	in.id, err = zre.ParseID(words[0])
	if err != nil || in.id.IsZero() || in.id == e.cfg.ID {
		return in, false
	}
	if e.secure() {
		in.key, err = curve.ParseKey(words[1])
		if err != nil || in.key.IsZero() {
			return in, false
		}
	}
	for _, word := range words[2:] {
		if ep, err := zre.ParseEndpoint(word); err == nil && len(in.endpoints) < maxOffered {
			in.endpoints = append(in.endpoints, ep)
		}
	}
	return in, true
}

// peerIntroduced handles verbPeer.
func (e *Engine) peerIntroduced(now mono.Time, relay *peer, text string, fx *Effects) {
	in, ok := e.parseIntroduction(text)
	if !ok || in.id == relay.id {
		e.note(relay.id, "malformed introduction ignored", "", fx)
		return
	}
	if !e.isThisHost(relay.route().Remote.Addr()) {
		in.endpoints = slices.DeleteFunc(in.endpoints, loopback.MayBe)
	}
	switch i, isKnown := relay.findIntroduction(in.id); {
	case isKnown:
		relay.extra().introductions[i] = in
	case len(relay.introductions()) >= e.cfg.Limits.Peers || e.introduced.count >= maxIntroductions, !e.fitsBudget(relay.charge.owner, introductionCost):
		e.note(relay.id, "introduction ignored: too many introduced peers", "", fx)
		return
	default:
		relay.extra().introductions = slices.Insert(relay.introductions(), i, in)
		e.introduced.count++
		e.updateCharge(relay)
	}
	if i, isKnown := slices.BinarySearchFunc(e.introduced.relays, relay.id, comparePeer); !isKnown {
		e.introduced.relays = slices.Insert(e.introduced.relays, i, relay)
	}
	e.applyIntroduction(now, relay, in, fx)
}

// applyIntroduction makes an introduction a hint, and dials its peer unless that is connected.
func (e *Engine) applyIntroduction(now mono.Time, relay *peer, in introduction, fx *Effects) {
	if e.isKnownLeaf(in.id, in.key) {
		return
	}
	p := e.peers.get(in.id)
	if why := e.checkHint(p, &Found{Key: in.key}); why != "" {
		e.note(in.id, why, relaySource, fx)
		return
	}
	if p == nil {
		p = e.addIntroduced(now, relay, in.id, fx)
	}
	if p == nil {
		e.reintroduceAfter(now.Add(manyHintsBackoff))
		return
	}
	eps := slices.DeleteFunc(slices.Clone(in.endpoints), func(ep zre.Endpoint) bool { return !e.isDialable(ep) })
	p.addrs.addIntroduction(hint{source: relaySource, endpoints: eps, key: in.key, at: now, owner: relay.charge.owner})
	switch {
	case p.visible():
		e.probeSoon(now, p)
	case p.mailbox == nil:
		e.scheduleHintDial(now, p)
	case e.isDialingWithoutRelays(p.mailbox):
		e.redial(now, p, p.mailbox, e.endpoints(p), "a relay has introduced the peer", fx)
	}
}

// addIntroduced adds a peer that relay has introduced. It returns nil if there is no room, or if the
// relay's owner has to wait: finding room, and removing the peer later, scan all peers.
func (e *Engine) addIntroduced(now mono.Time, relay *peer, id zre.ID, fx *Effects) *peer {
	const scans = 2
	if now < e.workDueAt(relay) || now < e.hintLoad.fullUntil {
		return nil
	}
	e.chargeWork(now, relay, time.Duration(scans*len(e.peers.sorted))*visitTime, fx)
	if !e.roomForHint(now, fx) {
		return nil
	}
	return e.discover(now, id, fx)
}

// isDialingWithoutRelays reports whether b is a pending direct dial of a peer, with no relay to fall back to.
func (e *Engine) isDialingWithoutRelays(b *mailbox) bool {
	return !b.open && !b.hasRelays && b.path == Direct && e.links.outbound[b.link].static == nil
}

// addIntroduction stores h in place of the last introduction by the same owner. Those of a few other
// owners are kept, so that one member cannot replace a true key or endpoint with a false one.
func (a *addresses) addIntroduction(h hint) {
	a.hints = slices.DeleteFunc(a.hints, func(old hint) bool { return isIntroduction(old) && old.owner == h.owner })
	count := 0
	for _, old := range a.hints {
		if isIntroduction(old) {
			count++
		}
	}
	if count == maxDialRelays {
		oldest := slices.IndexFunc(a.hints, isIntroduction)
		a.hints = slices.Delete(a.hints, oldest, oldest+1)
	}
	a.hints = append(a.hints, h)
}

// introductionWithdrawn handles verbGone, or verbUnrouted if isAlive is set. The relay's report does not
// end a session: a peer that depended on it gets a PING to check that it is still there.
func (e *Engine) introductionWithdrawn(now mono.Time, relay *peer, text string, isAlive bool, fx *Effects) {
	p := e.dropIntroduction(relay, text)
	switch {
	case p == nil || e.introduced.contains(p.id):
	case p.visible() && p.route().Path != Relayed:
		p.addrs.hints = slices.DeleteFunc(p.addrs.hints, isIntroduction)
	case isAlive && p.visible() && p.isLossless():
		// The session lasts until a relay introduces the peer again, or until it expires.
	default:
		p.liveness.seemsToHaveLeft = p.visible()
		e.markActive(p, e.deadline(p))
		e.withdrawHint(now, p, relaySource, fx)
	}
}

// dropIntroduction removes relay's introduction of the ID in text. It returns that peer, or nil if the
// introduction or the peer is unknown.
func (e *Engine) dropIntroduction(relay *peer, text string) *peer {
	id, _ := zre.ParseID(text) // zero after an error, which nobody has introduced
	i, isKnown := relay.findIntroduction(id)
	if !isKnown {
		return nil
	}
	relay.extra().introductions = slices.Delete(relay.introductions(), i, i+1)
	e.introduced.count--
	delete(e.leaves.others, id)
	e.updateCharge(relay)
	return e.peers.get(id)
}

// forgetIntroductions drops the introductions that p has made. Sessions with those peers continue.
func (e *Engine) forgetIntroductions(p *peer) {
	if x := p.path.extra; x != nil {
		e.introduced.count -= len(x.introductions)
		x.introductions = nil
		e.updateCharge(p)
	}
	e.introduced.relays = slices.DeleteFunc(e.introduced.relays, func(relay *peer) bool { return relay == p })
}

// relaysTo returns the relays to try for p, the most promising first.
func (e *Engine) relaysTo(p *peer) (ids []zre.ID) {
	var usable []*peer
	for _, relay := range e.introduced.relays {
		_, hasIntroduced := relay.findIntroduction(p.id)
		if hasIntroduced && relay.route().Preambles && relay.route().Path != Relayed {
			usable = append(usable, relay)
		}
	}
	doubt := func(relay *peer) int {
		switch {
		case relay.session == sessionResuming || relay.liveness.state != StateReady:
			return 2
		case relay.id == p.route().Relay:
			return 1 // it may be the reason for this dial
		}
		return 0
	}
	slices.SortStableFunc(usable, func(a, b *peer) int { return cmp.Compare(doubt(a), doubt(b)) })
	for _, relay := range firstOfEachOwner(usable, maxDialRelays) {
		ids = append(ids, relay.id)
	}
	return ids
}

// firstOfEachOwner returns up to n relays. An owner's second relay is chosen only after the first of
// all others, so that one member cannot displace the real relays by running many nodes.
func firstOfEachOwner(relays []*peer, n int) []*peer {
	if len(relays) <= n {
		return relays
	}
	var first, others []*peer
	for _, relay := range relays {
		hasSameOwner := func(chosen *peer) bool { return chosen.charge.owner == relay.charge.owner }
		if len(first) == n || slices.ContainsFunc(first, hasSameOwner) {
			others = append(others, relay)
		} else {
			first = append(first, relay)
		}
	}
	return append(first, others...)[:n]
}

// reintroduceAfter makes tickIntroductions run at t or earlier.
func (e *Engine) reintroduceAfter(t mono.Time) {
	e.introduced.retryAt = e.introduced.retryAt.Min(t)
	e.wake(t)
}

// tickIntroductions dials peers again that have exited while a relay still introduces them. No
// beacon would bring them back.
func (e *Engine) tickIntroductions(now mono.Time, fx *Effects) {
	if now < e.introduced.retryAt {
		return
	}
	e.introduced.retryAt = mono.Never
	for _, relay := range e.introduced.relays {
		for _, in := range relay.introductions() {
			// An earlier relay in this loop may have just added the peer, with false details.
			p := e.peers.get(in.id)
			if p == nil || p.wasIntroducedAt(now) {
				e.applyIntroduction(now, relay, in, fx)
			}
		}
	}
}

// wasIntroducedAt reports whether p is known only by hints, and the first is an introduction at now.
func (p *peer) wasIntroducedAt(now mono.Time) bool {
	return p.hintOnly() && isIntroduction(p.addrs.hints[0]) && p.addrs.hints[0].at == now
}
