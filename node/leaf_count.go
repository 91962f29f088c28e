package node

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/node/leaves"
	"github.com/zyremesh/go-zyre/zre"
)

// Nodes announce the number of leaves in HELLO, and send their leaves verbLeaves when it has changed much.
// A leaf uses the number to spread its dials, and repeats it to the nodes that it dials. A new node thus
// knows how many leaves to expect, even if it is the only node that is not a leaf.

// LeafStatus describes how far the discovery of leaves, or by a leaf, has come.
type LeafStatus struct {
	Connected int // leaves that have a session with this node
	Announced int // the most leaves that a peer has reported as connected to itself
	// IsIncomplete is true while more peers are expected. On a leaf, it is AwaitsAnswers once a peer has entered
	// whose beacons are prompt, and AwaitsBeacons until then. For any other node, leaves are still arriving.
	IsIncomplete bool
	// AwaitsAnswers is true until the nodes that answer a new leaf's requests for beacons have had time to do so.
	AwaitsAnswers bool
	// AwaitsBeacons is true until a new leaf has also listened for a whole beacon interval. Third-party
	// implementations do not answer requests.
	AwaitsBeacons bool
}

// status reports how far the discovery of leaves, or by a leaf, has come.
func (l *leafState) status(now mono.Time, peers []*peer) LeafStatus {
	if l.cfg.Leaf {
		s := LeafStatus{AwaitsAnswers: l.cfg.Beacon && now < l.answeredAt, AwaitsBeacons: l.cfg.Beacon && now < l.settledAt}
		s.IsIncomplete = s.AwaitsAnswers || s.AwaitsBeacons && !slices.ContainsFunc(peers, (*peer).isPromptGateway)
		return s
	}
	return LeafStatus{Connected: l.connected, Announced: announcedLeaves(peers), IsIncomplete: l.arrivals.Expected(now) > 0}
}

// announcedLeaves returns the highest number that a peer has announced, other than a leaf.
func announcedLeaves(peers []*peer) (most int) {
	for _, p := range peers {
		if p.visible() && !p.profile.isLeaf {
			most = max(most, p.profile.leafCount)
		}
	}
	return most
}

// count returns the number of leaves that this node announces. It repeats the numbers of others only
// in a large mesh. In a small one, a stale or false number would otherwise circulate forever.
func (l *leafState) count(now mono.Time) int {
	switch {
	case l.meshSize > leaves.Few:
		return l.meshSize
	case l.connected > leaves.Few:
		return max(l.connected, l.arrivals.Expected(now))
	default:
		return l.connected
	}
}

// parseLeafCount returns the number of leaves that h announces.
func parseLeafCount(h *zre.Hello) int {
	if text, ok := h.Headers.Get(leafCountHeader); ok {
		return leaves.ParseCount(text)
	}
	return 0
}

// noteCount records the number of leaves that the visible peer p has announced.
func (l *leafState) noteCount(now mono.Time, p *peer, count int, peers []*peer) {
	p.profile.leafCount = count
	switch {
	case !l.cfg.Leaf:
		l.arrivals.Update(now, count, l.connected)
	case p.isLossless(): // third-party peers announce nothing, which does not mean that there are no leaves
		l.meshSize = announcedLeaves(peers)
	}
	l.allowForCrowd(now, p)
}

// allowForCrowd adapts p's timeouts to the number of leaves.
func (l *leafState) allowForCrowd(now mono.Time, p *peer) {
	p.rtt.crowded = 0
	if l.cfg.Leaf || p.profile.isLeaf {
		p.rtt.crowded = leaves.Lag(l.count(now))
	}
}

// countEntered updates the numbers of leaves for p, which has just become visible.
func (l *leafState) countEntered(now mono.Time, p *peer, peers []*peer) {
	if p.profile.isLeaf {
		l.connected++
	}
	l.noteCount(now, p, p.profile.leafCount, peers)
}

// countExited undoes countEntered. A leaf keeps p's number only if no other peer has announced one.
func (l *leafState) countExited(p *peer, peers []*peer) {
	if p.profile.isLeaf {
		l.connected--
	}
	announces := func(other *peer) bool { return other.visible() && other.isLossless() }
	if l.cfg.Leaf && slices.ContainsFunc(peers, announces) {
		l.meshSize = announcedLeaves(peers)
	}
}

// takeReport returns the number of leaves, and whether to send it to all of them: it has grown by a quarter,
// or halved. Each leaf that arrives thus causes a few messages on average, however large the mesh is.
func (l *leafState) takeReport(now mono.Time) (count int, isDue bool) {
	count = l.count(now)
	hasChangedMuch := count > l.reported+l.reported/4 || count < l.reported/2
	if !hasChangedMuch || max(count, l.reported) <= leaves.Few {
		return count, false
	}
	l.reported = count
	return count, true
}
