package zyre

import (
	"errors"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/link/zone"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/internal/zyre/diagnosis"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// This file decides whom a node knows of without having a session, and which of them have refused one.

// A node that rejects a connection closes it within a few round trips. Later, it has timed out instead.
const (
	slowHangUp  = defaultHandshake - time.Second // for a handshake
	quickHangUp = time.Second                    // for HELLO, whose timeout is 2 s
)

// dialHistory has the facts about dials that the engine does not report. Guarded by Node.mu.
type dialHistory struct {
	keys       map[ID]curve.Key // a cache of at most Limits.Peers entries
	remembered []rememberedDial // at most one for each static endpoint
}

// rememberedDial is an address from an earlier run: see remembered.go.
type rememberedDial struct {
	node.Target
	hasGreeted bool // a node at this address has begun a handshake
	hasEnded   bool // the member has answered, or is not there
}

// started records a dial.
func (h *dialHistory) started(d *node.Dial, maxPeers int) {
	switch {
	case d.Key.IsZero():
	case !d.Peer.IsZero():
		if h.keys == nil || len(h.keys) >= maxPeers {
			h.keys = map[ID]curve.Key{}
		}
		h.keys[d.Peer] = d.Key
	case d.Guarded && len(d.Endpoints) == 1:
		to := node.Target{Endpoint: d.Endpoints[0], Key: d.Key}
		if !slices.ContainsFunc(h.remembered, func(r rememberedDial) bool { return r.Target == to }) {
			h.remembered = append(h.remembered, rememberedDial{Target: to})
		}
	}
}

// noteGreeting records that the other side of a dial has begun the handshake.
func (n *Node) noteGreeting(eps []zre.Endpoint) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for i := range n.mu.dialed.remembered {
		if r := &n.mu.dialed.remembered[i]; slices.Contains(eps, r.Endpoint) {
			r.hasGreeted = true
		}
	}
}

// failed records a failed dial. Nothing shows that a remembered member is online, so any error other than
// a timeout ends the wait for it.
func (h *dialHistory) failed(eps []zre.Endpoint, err error) {
	for i := range h.remembered {
		if r := &h.remembered[i]; slices.Contains(eps, r.Endpoint) && !link.TimedOut(err) {
			r.hasEnded = true
		}
	}
}

// isRejection reports whether the error of a dial shows that the two nodes do not belong together.
func isRejection(err error) bool {
	_, isPeerError := errors.AsType[*link.PeerError](err)
	rejections := []error{
		link.ErrMechanism, link.ErrSecurity, link.ErrUnauthorized, link.ErrSocketType, link.ErrIdentity,
		errUnlisted, errNoProof, errRestricted, access.ErrOtherKey,
	}
	return isPeerError || isAnyOf(err, rejections)
}

func isAnyOf(err error, targets []error) bool {
	return slices.ContainsFunc(targets, func(target error) bool { return errors.Is(err, target) })
}

// isDeadEnd reports whether the error of a dial shows that no node can be reached there. Packet loss
// causes other errors: timeouts, and hostUnreachable if it hits ARP.
func isDeadEnd(err error) bool {
	if link.TimedOut(err) || isAnyOf(err, hostUnreachable) {
		return false
	}
	if lookup, ok := errors.AsType[*net.DNSError](err); ok {
		return lookup.IsNotFound
	}
	return true
}

// hasRefused reports whether the last dial of a has a final result.
func hasRefused(a *node.Attempt) bool {
	switch {
	case a.Failed == "":
		return false
	case a.Refused || isRejection(a.Err):
		return true
	case a.Err == nil: // the engine has ended the dial
		return a.FailedAt.Sub(a.Since) < quickHangUp && !a.Dialling
	}
	// A reset or a closed connection may also be an accident, so a repeated dial gets its chance.
	return isDeadEnd(a.Err) && !a.Dialling && a.FailedAt.Sub(a.Since) < slowHangUp
}

// silenceOf returns how long the dials of a have been unanswered. After a failure, that is not known.
func silenceOf(now mono.Time, a *node.Attempt) time.Duration {
	if a.Dialling && a.Failed == "" {
		return now.Sub(a.Since)
	}
	return time.Duration(now)
}

// discovery implements hooks.Node.Discovery.
func (n *Node) discovery(withFilters bool) hooks.Discovery {
	d := hooks.Discovery{Pending: append(n.pendingHubs(), n.pendingSeeds()...)}
	if n.inbox.Stats().HalfOpen > 0 {
		d.Pending = append(d.Pending, hooks.Pending{Kind: hooks.PendingHandshake})
	}
	n.mu.Lock()
	defer n.unlock()
	now := n.clock.now()
	d.Uptime = time.Duration(now)
	for i := range d.Pending {
		d.Pending[i].Silence = d.Uptime
	}
	view := newMeshView(n.mu.engine.Known(), n.mu.engine.Statics())
	d.RTT = view.rtt
	d.HasPeers = len(view.entered) > 0
	d.HasRelay = view.hasRelay
	for i := range view.known {
		if p, isPending := view.pendingPeer(now, &view.known[i]); isPending {
			p.Key = n.mu.dialed.keys[p.ID]
			d.Pending = append(d.Pending, p)
		}
	}
	d.Pending = slices.Concat(d.Pending, view.pendingStatics(now), n.pendingRemembered(now, view), n.pendingCallers(now, view))
	if withFilters && n.mu.phase == phaseRunning {
		d.Pending = append(d.Pending, n.topics.pending(now)...)
	}
	return d
}

// meshView indexes the engine's peers and static endpoints.
type meshView struct {
	known    []node.Known // sorted by ID
	statics  []node.KnownStatic
	entered  map[string]bool // the endpoints of the peers that have entered
	dialed   map[string]bool // the endpoints at which any peer is dialed
	rtt      time.Duration   // see hooks.Discovery
	hasRelay bool
}

func newMeshView(known []node.Known, statics []node.KnownStatic) *meshView {
	v := &meshView{known: known, statics: statics, entered: map[string]bool{}, dialed: map[string]bool{}}
	for i := range known {
		k := &known[i]
		v.hasRelay = v.hasRelay || k.IsRelay
		if k.Entered {
			v.entered[zone.Strip(k.Endpoint)] = true
		}
		for _, target := range k.Attempt.Targets {
			v.dialed[target] = true
		}
		endpoint, _ := zre.ParseEndpoint(addressOf(k)) // without an endpoint, there is no address
		if addr, _ := endpoint.Addr(); !addr.IsLoopback() && !k.Refused {
			v.rtt = max(v.rtt, k.RTT)
		}
	}
	return v
}

// addressOf returns where k was reached or is dialed, or "".
func addressOf(k *node.Known) string {
	switch {
	case k.Endpoint != "":
		return k.Endpoint
	case len(k.Attempt.Targets) > 0:
		return k.Attempt.Targets[0]
	case len(k.Hinted) > 0:
		return k.Hinted[0]
	case len(k.Heard) > 0:
		return "tcp://" + k.Heard[0].Addr.String()
	}
	return ""
}

// pendingPeer describes k, and reports whether it belongs in hooks.Discovery.Pending.
func (v *meshView) pendingPeer(now mono.Time, k *node.Known) (p hooks.Pending, isPending bool) {
	a := &k.Attempt
	if k.Entered {
		return p, false
	}
	p = hooks.Pending{ID: k.ID, HasHello: k.Helloed, Name: k.Name, Groups: k.Groups, Silence: silenceOf(now, a)}
	if k.Connected && diagnosis.StateOf(now, k) == diagnosis.StateWaiting { // Later, repeated HELLOs restart Greeted.
		p.Silence = now.Sub(k.Greeted)
	}
	p.Address = addressOf(k)
	p.IsConfigured = slices.ContainsFunc(v.statics, func(s node.KnownStatic) bool {
		leadsThere := s.Peer == k.ID || slices.Contains(a.Targets, s.Endpoint)
		return leadsThere && s.OfName == ""
	})
	if k.Refused || (isRejection(a.Err) && !k.Connected) { // It belongs to another mesh.
		p.HasRefused = true
		return p, p.IsConfigured
	}
	isHalfConnected := k.Connected || k.Helloed // after a refused dial, a reverse connection may follow
	mayBeRelayed := v.hasRelay && a.Dialling
	hangsUp := k.Unanswered > 1 && now.Sub(k.Greeted) < quickHangUp // as a node does that has reached a limit
	p.HasRefused = (hasRefused(a) || hangsUp) && !isHalfConnected && !mayBeRelayed
	if p.HasRefused {
		return p, len(k.Heard) > 0 || p.IsConfigured // A hint outlives a node that was killed.
	}
	// The engine never dials a hint whose endpoint another node has taken over.
	hasHint := slices.ContainsFunc(k.Hinted, func(endpoint string) bool { return !v.entered[endpoint] })
	return p, isHalfConnected || a.Dialling || hasHint || len(k.Heard) > 0
}

// pendingStatics returns the endpoints of Config.Peers that have not led to a known peer.
func (v *meshView) pendingStatics(now mono.Time) (list []hooks.Pending) {
	for i := range v.statics {
		s := &v.statics[i]
		if s.Own || !s.Peer.IsZero() || v.dialed[s.Endpoint] {
			continue
		}
		p := hooks.Pending{Address: s.Endpoint, IsConfigured: s.OfName == "", Silence: silenceOf(now, &s.Attempt)}
		p.HasRefused = hasRefused(&s.Attempt) && !s.Greeted
		if p.IsConfigured || !p.HasRefused { // A host name may have addresses at which the node does not listen.
			list = append(list, p)
		}
	}
	return list
}

// pendingRemembered returns the remembered addresses that have not answered. The caller must hold mu.
func (n *Node) pendingRemembered(now mono.Time, v *meshView) (list []hooks.Pending) {
	for i := range n.mu.dialed.remembered {
		r := &n.mu.dialed.remembered[i]
		isMember := func(k node.Known) bool { return k.Entered && authenticatedKey(k.Headers) == r.Key }
		r.hasEnded = r.hasEnded || v.dialed[r.Endpoint.Local()] || slices.ContainsFunc(v.known, isMember)
		// Where beacons arrive, a member that sends none is offline.
		addr, _ := r.Endpoint.Addr()
		isOnLink := slices.ContainsFunc(n.mu.links.inboxAddrs, func(p netip.Prefix) bool { return p.Contains(addr) })
		isOffline := isOnLink && n.mu.counts.beacons > 0
		if !r.hasEnded && !isOffline {
			list = append(list, hooks.Pending{Key: r.Key, Address: r.Endpoint.Local(), Silence: time.Duration(now), MayBeOffline: !r.hasGreeted})
		}
	}
	return list
}

// pendingCallers returns the nodes that are known only by a connection without HELLO, sorted by ID. The
// caller must hold mu.
func (n *Node) pendingCallers(now mono.Time, v *meshView) (list []hooks.Pending) {
	for id, c := range n.mu.links.contacts {
		_, isKnown := slices.BinarySearchFunc(v.known, id, func(k node.Known, id ID) int { return k.ID.Compare(id) })
		if c.inbound > 0 && !isKnown && id != n.id {
			list = append(list, hooks.Pending{ID: id, Silence: time.Duration(now)})
		}
	}
	order.Sort(list, func(a, b hooks.Pending) int { return a.ID.Compare(b.ID) })
	return list
}

// pendingHubs returns the gossip hubs that have not answered. The caller must not hold mu.
func (n *Node) pendingHubs() (list []hooks.Pending) {
	if n.gossip == nil {
		return nil
	}
	for _, h := range n.gossip.relay.Hubs() {
		if p, isPending := n.gossip.dials.pending(h.Endpoint); isPending && !h.Own {
			list = append(list, p)
		}
	}
	return list
}

// pendingSeeds returns the SWIM seeds that have not answered. The caller must not hold mu.
func (n *Node) pendingSeeds() (list []hooks.Pending) {
	w := n.swimInstance()
	if w == nil {
		return nil
	}
	for _, s := range w.swim.Seeds() {
		// The SWIM library keeps only the text of an error.
		isUnreachable := slices.ContainsFunc(hostUnreachable, func(err error) bool { return strings.Contains(s.Error, err.Error()) })
		mayBeLoss := s.Error == "" || strings.Contains(s.Error, "timeout") || isUnreachable
		if !s.Answered {
			list = append(list, hooks.Pending{Kind: hooks.PendingSeed, Address: s.Seed, HasRefused: !mayBeLoss, MayBeOffline: true})
		}
	}
	return list
}
