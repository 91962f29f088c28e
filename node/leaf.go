package node

import (
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/leaves"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/internal/naming"
	"github.com/zyremesh/go-zyre/zre"
)

// Two leaves never connect. Normally they do not learn of each other, because they send no beacons and
// nobody passes their addresses on. But a relay or gossip node of an earlier release does, and so may a
// user. A leaf's inbox therefore identifies itself in READY, and a leaf that has dialed it hangs up
// before HELLO. leaf_count.go and leaf_spread.go keep many leaves from dialing one node concurrently.

const (
	// leafRetryDelay is the time until a leaf dials a static endpoint again at which it has found a leaf.
	leafRetryDelay = 5 * time.Minute
	// listenSlack is added to a beacon interval for the beacon's delay.
	listenSlack = 250 * time.Millisecond
)

const bothLeavesText = "refused a peer that is also a leaf"

// leafState is what a node knows about leaves.
type leafState struct {
	// For a node that is not a leaf.
	connected int             // visible peers that are leaves
	arrivals  leaves.Arrivals // whether more are on their way
	reported  int             // the number that was last sent to all of them

	// For a leaf.
	settledAt mono.Time        // when it has heard every node that sends beacons, unless one was lost
	meshSize  int              // how many leaves there are, according to its peers; outlasts their sessions
	deferred  []deferredBeacon // at most maxDeferredBeacons
	// others maps the leaves that it has dialed to their keys, so that hints for them are ignored until
	// they are withdrawn. It has at most Limits.Peers entries.
	others map[zre.ID]curve.Key
}

// announcesLeaf reports whether h comes from a leaf.
func announcesLeaf(h *zre.Hello) bool {
	value, _ := h.Headers.Get(naming.LeafHeader)
	return value != ""
}

// sendsBeacons reports whether this node announces itself. A leaf only listens.
func (e *Engine) sendsBeacons() bool { return e.cfg.Beacon && !e.cfg.Leaf }

// startListening starts the time in which a new leaf waits for beacons. Its peers may use low power.
func (e *Engine) startListening(now mono.Time) {
	e.leaves.settledAt = now.Add(max(e.cfg.Interval, LowPowerInterval) + listenSlack)
	if e.cfg.Leaf {
		e.leaves.meshSize = e.cfg.MeshSize
	}
}

// isKnownLeaf reports whether a hint leads to a leaf that this leaf has already dialed. The key must
// match too, so that a member cannot hide another node by using its ID.
func (e *Engine) isKnownLeaf(id zre.ID, key curve.Key) bool {
	known, ok := e.leaves.others[id]
	return ok && known == key
}

// reachedLeaf handles a dial of p at which this leaf has found another leaf.
func (e *Engine) reachedLeaf(now mono.Time, p *peer, b *mailbox, fx *Effects) {
	if len(e.leaves.others) >= e.cfg.Limits.Peers {
		clear(e.leaves.others)
	}
	e.leaves.others[p.id] = b.key
	e.note(p.id, bothLeavesText, b.remote.String(), fx)
	e.removePeer(now, p, ReasonReplaced, fx) // if p is visible, it has restarted as a leaf
}

// staticIsLeaf handles a static endpoint at which this leaf has found another leaf.
func (e *Engine) staticIsLeaf(now mono.Time, s *staticEndpoint, fx *Effects) {
	if !s.isReportedLeaf && !s.remembered {
		e.note(zre.ID{}, leaves.StaticIsLeaf, s.endpoint.String(), fx)
	}
	s.isReportedLeaf = true
	s.attempt.failed(now, s.mailbox, &Lost{Why: leaves.StaticIsLeaf})
	e.dropMailbox(s.mailbox, bothLeavesText, fx)
	s.mailbox = nil
	s.dialAt = now.Add(leafRetryDelay)
}
