package node

import (
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/internal/transport/loopback"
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

// Forwards reports whether this node is a relay for the peer id.
func (e *Engine) Forwards(id zre.ID) bool {
	p := e.peers.get(id)
	return p != nil && e.forwards(p)
}

func (e *Engine) forwards(p *peer) bool {
	return e.cfg.Relay && p.visible() && p.route().Preambles && p.route().Path != Relayed
}

// queueIntroduction makes reviewIntroductions check p, whose session or route has changed.
func (e *Engine) queueIntroduction(p *peer) {
	if e.cfg.Relay && !p.path.isToIntroduce {
		p.path.isToIntroduce = true
		e.toIntroduce = append(e.toIntroduce, p)
	}
}

// reviseIntroduction introduces p again if the beacon from addr shows its first address that others
// can dial. Later ones change nothing, so forged beacons cannot make a relay flood its peers.
func (e *Engine) reviseIntroduction(p *peer, addr netip.AddrPort) {
	if p.path.introduced && !p.path.introductionRevised && isLinkLocal(p.route().Remote) && !isLinkLocal(addr) {
		p.path.introductionRevised = true
		e.queueIntroduction(p)
	}
}

func isLinkLocal(addr netip.AddrPort) bool { return addr.Addr().Zone() != "" }

// reviewIntroductions sends peers the changes to their introductions. It runs at the end of each
// call, because sending can end a peer's session.
func (e *Engine) reviewIntroductions(now mono.Time, fx *Effects) {
	for len(e.toIntroduce) > 0 && !e.stopping {
		p := e.toIntroduce[0]
		e.toIntroduce[0] = nil
		e.toIntroduce = e.toIntroduce[1:]
		p.path.isToIntroduce = false
		switch {
		case e.forwards(p) && now < e.workDueAt(p):
			e.postpone(p)
		case e.forwards(p):
			e.introduce(now, p, fx)
		case p.path.introduced:
			e.withdraw(now, p, fx)
		}
	}
}

// postpone delays the introduction of p. Each HELLO of a peer could otherwise cost messages to all others.
func (e *Engine) postpone(p *peer) {
	if !p.path.isPostponed {
		p.path.isPostponed = true
		e.postponed = append(e.postponed, p)
	}
	e.wake(e.workDueAt(p))
}

// tickPostponed queues the postponed introductions that are due, oldest first.
func (e *Engine) tickPostponed(now mono.Time) {
	e.postponed = slices.DeleteFunc(e.postponed, func(p *peer) bool {
		if dueAt := e.workDueAt(p); now < dueAt && !p.removed {
			e.wake(dueAt)
			return false
		}
		p.path.isPostponed = false
		e.queueIntroduction(p)
		return true
	})
}

// introduce introduces p and all other peers to each other. The charge includes withdrawing that, which
// never waits.
func (e *Engine) introduce(now mono.Time, p *peer, fx *Effects) {
	if p.path.introduced {
		e.sendPathMsg(now, p, verbReset, fx) // a "gone" may have been lost with its last mailbox
	}
	p.path.introduced = true
	const messages = 3 // for each target
	targets := e.introductionTargets(p)
	visits := time.Duration(len(e.peers.sorted)) * visitTime
	e.chargeWork(now, p, introductionTime+visits+time.Duration(messages*len(targets))*sendTime, fx)
	for _, other := range targets {
		e.sendPathMsg(now, p, introductionText(other, p), fx)
		e.sendPathMsg(now, other, introductionText(p, other), fx)
	}
}

// withdraw notifies the other peers that this node no longer relays to p.
func (e *Engine) withdraw(now mono.Time, p *peer, fx *Effects) {
	p.path.introduced = false
	if p.visible() {
		e.sendPathMsg(now, p, verbReset, fx)
	}
	for _, other := range e.introductionTargets(p) {
		verb := verbGone
		if p.visible() && other.isLossless() {
			verb = verbUnrouted // "gone" would make other give up on p before a path is back
		}
		e.sendPathMsg(now, other, verb+" "+p.id.String(), fx)
	}
}

// introductionTargets returns the introduced peers that may connect with p. A relay without a
// cluster has peers of all clusters.
func (e *Engine) introductionTargets(p *peer) (others []*peer) {
	for _, other := range e.peers.sorted {
		isSameCluster := clustersMatch(p.profile.cluster, other.profile.cluster)
		areBothLeaves := p.profile.isLeaf && other.profile.isLeaf
		if !areBothLeaves && other.id != p.id && other.path.introduced && e.forwards(other) && isSameCluster {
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
