package node

import (
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/link/loopback"
	"github.com/zyremesh/go-zyre/zre"
)

// A node with Config.Relay introduces its peers to each other. It reports only its own sessions,
// and only those that need no other relay, so introductions neither loop nor form chains. The
// driver does the forwarding.

// noKey takes the place of the key in introductions of a mesh without security.
const noKey = "-"

// introductionTime is the least that an introduction is charged. It limits how often one owner can make
// the other peers of a small mesh read introductions, and dial.
const introductionTime = 500 * time.Microsecond

// introducer is the state machine of a relay: it decides whom to introduce to whom, and when.
type introducer struct {
	isEnabled bool // Config.Relay
	// queued lists the peers whose introduction must be sent or withdrawn. reviewIntroductions
	// empties it.
	queued []*peer
	// postponed lists the peers whose introduction waits for the work budget of their owner.
	postponed []*peer
}

// pathMessage is a message about paths for one peer.
type pathMessage struct {
	to   *peer
	text string
}

// forwards reports whether this node is a relay for p.
func (r *introducer) forwards(p *peer) bool {
	return r.isEnabled && p.visible() && p.route().Preambles && p.route().Path != Relayed
}

// queue makes next return p, whose session or route has changed.
func (r *introducer) queue(p *peer) {
	if r.isEnabled && !p.path.isQueued {
		p.path.isQueued = true
		r.queued = append(r.queued, p)
	}
}

// revise introduces p again if the beacon from addr shows its first address that others
// can dial. Later ones change nothing, so forged beacons cannot make a relay flood its peers.
func (r *introducer) revise(p *peer, addr netip.AddrPort) {
	if p.path.introduced && !p.path.introductionRevised && isLinkLocal(p.route().Remote) && !isLinkLocal(addr) {
		p.path.introductionRevised = true
		r.queue(p)
	}
}

func isLinkLocal(addr netip.AddrPort) bool { return addr.Addr().Zone() != "" }

// next removes and returns the oldest queued peer. There must be one.
func (r *introducer) next() *peer {
	p := r.queued[0]
	r.queued[0] = nil
	r.queued = r.queued[1:]
	p.path.isQueued = false
	return p
}

// postpone delays the introduction of p. Each HELLO of a peer could otherwise cost messages to all others.
func (r *introducer) postpone(p *peer) {
	if !p.path.isPostponed {
		p.path.isPostponed = true
		r.postponed = append(r.postponed, p)
	}
}

// tick queues the postponed introductions that b allows, oldest first, and returns when the next one is due.
func (r *introducer) tick(now mono.Time, b *budget) mono.Time {
	next := mono.Never
	r.postponed = slices.DeleteFunc(r.postponed, func(p *peer) bool {
		if dueAt := b.workDueAt(p); now < dueAt && !p.removed {
			next = next.Min(dueAt)
			return false
		}
		p.path.isPostponed = false
		r.queue(p)
		return true
	})
	return next
}

// introduce returns the messages that introduce p and the other peers to each other, and the work to charge
// for them. That includes withdrawing them, which never waits.
func (r *introducer) introduce(p *peer, peers []*peer) (msgs []pathMessage, cost time.Duration) {
	p.path.introduced = true
	targets := r.targets(p, peers)
	for _, other := range targets {
		msgs = append(msgs, pathMessage{p, introductionText(other, p)}, pathMessage{other, introductionText(p, other)})
	}
	const messages = 3 // for each target
	return msgs, introductionTime + time.Duration(len(peers))*visitTime + time.Duration(messages*len(targets))*sendTime
}

// withdraw returns the messages that notify the other peers that this node no longer relays to p.
func (r *introducer) withdraw(p *peer, peers []*peer) (msgs []pathMessage) {
	p.path.introduced = false
	for _, other := range r.targets(p, peers) {
		verb := verbGone
		if p.visible() || p.path.mayBeAlive {
			verb = verbUnrouted // "gone" would make other give up on p before a path is back
		}
		msgs = append(msgs, pathMessage{other, verb + " " + p.id.String()})
	}
	return msgs
}

// targets returns the introduced peers that may connect with p. A relay without a
// cluster has peers of all clusters.
func (r *introducer) targets(p *peer, peers []*peer) (others []*peer) {
	for _, other := range peers {
		isSameCluster := clustersMatch(p.profile.cluster, other.profile.cluster)
		areBothLeaves := p.profile.isLeaf && other.profile.isLeaf
		if !areBothLeaves && other.id != p.id && other.path.introduced && r.forwards(other) && isSameCluster {
			others = append(others, other)
		}
	}
	return others
}

// introductionText returns the message that introduces p to the peer to. It lists the address at
// which this node sees p, and then those that p claims, as far as they fit. A link-local address is
// useless to others, so the source addresses of p's beacons replace it.
func introductionText(p, to *peer) string {
	key := noKey
	if !p.key.IsZero() {
		key = p.key.String()
	}
	text := verbPeer + " " + p.id.String() + " " + key
	var named []zre.Endpoint
	seenAt := []zre.Endpoint{endpointOf(p.route().Remote)}
	if isLinkLocal(p.route().Remote) {
		seenAt = p.beaconEndpoints()
	}
	for _, ep := range slices.Concat(seenAt, p.addrs.offered) {
		isForeignLoopback := loopback.MayBe(ep) && !to.route().Remote.Addr().IsLoopback()
		isOnlyValidHere := isLinkLocal(addrOf(ep)) || isForeignLoopback
		longer := text + " " + ep.String()
		if !isOnlyValidHere && !slices.Contains(named, ep) && len(longer) <= maxPathText {
			named = append(named, ep)
			text = longer
		}
	}
	return text
}
