package node

import (
	"slices"
	"strconv"

	"github.com/zyremesh/go-zyre/internal/leaves"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// Nodes announce the number of leaves in HELLO, and send their leaves verbLeaves when it has changed much.
// A leaf uses the number to spread its dials, and repeats it to the nodes that it dials. A new node thus
// knows how many leaves to expect, even if it is the only node that is not a leaf.

// Leaves reports how far the discovery of leaves, or by a leaf, has come. Its result is for package zyre.
func (e *Engine) Leaves(now mono.Time) leaves.Status {
	if e.cfg.Leaf {
		return leaves.Status{IsIncomplete: e.cfg.Beacon && now < e.leaves.settledAt}
	}
	return leaves.Status{
		Connected:    e.leaves.connected,
		Announced:    e.announcedLeaves(),
		IsIncomplete: e.leaves.arrivals.Expected(now) > 0,
	}
}

// announcedLeaves returns the highest number that a peer has announced, other than a leaf.
func (e *Engine) announcedLeaves() (most int) {
	for _, p := range e.peers.sorted {
		if p.visible() && !p.profile.isLeaf {
			most = max(most, p.profile.leafCount)
		}
	}
	return most
}

// leafCount returns the number of leaves that this node announces. It repeats the numbers of others only
// in a large mesh. In a small one, a stale or false number would otherwise circulate forever.
func (e *Engine) leafCount(now mono.Time) int {
	switch l := &e.leaves; {
	case l.meshSize > leaves.Few:
		return l.meshSize
	case l.connected > leaves.Few:
		return max(l.connected, l.arrivals.Expected(now))
	default:
		return l.connected
	}
}

// withLeafCount appends leafCountHeader to the extra headers of a HELLO, if there are leaves and it fits.
func (e *Engine) withLeafCount(now mono.Time, headers []zre.Header) []zre.Header {
	count := e.leafCount(now)
	if count == 0 {
		return headers
	}
	longer := append(slices.Clip(headers), zre.Header{Name: leafCountHeader, Value: strconv.Itoa(count)})
	if e.checkHelloWith(longer...) != nil {
		return headers
	}
	return longer
}

// parseLeafCount returns the number of leaves that h announces.
func parseLeafCount(h *zre.Hello) int {
	if text, ok := h.Headers.Get(leafCountHeader); ok {
		return leaves.ParseCount(text)
	}
	return 0
}

// noteLeafCount records the number of leaves that the visible peer p has announced.
func (e *Engine) noteLeafCount(now mono.Time, p *peer, count int) {
	p.profile.leafCount = count
	switch {
	case !e.cfg.Leaf:
		e.leaves.arrivals.Update(now, count, e.leaves.connected)
	case p.isLossless(): // earlier releases announce nothing, which does not mean that there are no leaves
		e.leaves.meshSize = e.announcedLeaves()
	}
	e.allowForCrowd(now, p)
}

// allowForCrowd adapts p's timeouts to the number of leaves.
func (e *Engine) allowForCrowd(now mono.Time, p *peer) {
	if e.cfg.Leaf || p.profile.isLeaf {
		p.rtt.crowded = leaves.Lag(e.leafCount(now))
	}
}

// countEntered updates the numbers of leaves for p, which has just become visible.
func (e *Engine) countEntered(now mono.Time, p *peer) {
	if p.profile.isLeaf {
		e.leaves.connected++
	}
	e.noteLeafCount(now, p, p.profile.leafCount)
}

// countExited undoes countEntered. A leaf keeps p's number only if no other peer has announced one.
func (e *Engine) countExited(p *peer) {
	if p.profile.isLeaf {
		e.leaves.connected--
	}
	announces := func(other *peer) bool { return other.visible() && other.isLossless() }
	if e.cfg.Leaf && slices.ContainsFunc(e.peers.sorted, announces) {
		e.leaves.meshSize = e.announcedLeaves()
	}
}

// tickLeafCount sends the number of leaves to all of them if it has grown by a quarter, or halved. Each
// leaf that arrives thus causes a few messages on average, however large the mesh is.
func (e *Engine) tickLeafCount(now mono.Time, fx *Effects) {
	count := e.leafCount(now)
	reported := e.leaves.reported
	hasChangedMuch := count > reported+reported/4 || count < reported/2
	if !hasChangedMuch || max(count, reported) <= leaves.Few {
		return
	}
	e.leaves.reported = count
	for _, p := range slices.Clone(e.peers.sorted) { // a full queue removes its peer
		if p.profile.isLeaf {
			e.allowForCrowd(now, p)
			e.sendPathMsg(now, p, verbLeaves+" "+strconv.Itoa(count), fx)
		}
	}
}
