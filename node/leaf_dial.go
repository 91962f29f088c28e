package node

import (
	"slices"
	"strconv"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/node/leaves"
	"github.com/zyremesh/go-zyre/zre"
)

// This file connects the engine to leafState.

// Leaves reports how far the discovery of leaves, or by a leaf, has come.
func (e *Engine) Leaves(now Time) LeafStatus { return e.leaves.status(now, e.peers.sorted) }

// tickLeafCount sends the number of leaves to all of them, if that is due.
func (e *Engine) tickLeafCount(now mono.Time, fx *Effects) {
	count, isDue := e.leaves.takeReport(now)
	if !isDue {
		return
	}
	for _, p := range slices.Clone(e.peers.sorted) { // a full queue removes its peer
		if p.profile.isLeaf {
			e.leaves.allowForCrowd(now, p)
			e.sendPathMsg(now, p, verbLeaves+" "+strconv.Itoa(count), fx)
		}
	}
}

// heardOrDefer handles a beacon now or later.
func (e *Engine) heardOrDefer(now mono.Time, in *Heard, fx *Effects) {
	if isDeferred, wakeAt := e.leaves.deferBeacon(now, in, e.peers.get(in.Beacon.ID)); isDeferred {
		e.ticks.wake(wakeAt)
		return
	}
	e.heard(now, in, fx)
}

// scheduleHintDial is scheduleDial for a peer that a hint has announced. The peer's HELLO ends the delay.
func (e *Engine) scheduleHintDial(now mono.Time, p *peer) {
	p.scheduleDial(now.Add(e.leaves.spreadDelay(now)), &e.ticks)
}

// reachedLeaf handles a dial of p at which this leaf has found another leaf.
func (e *Engine) reachedLeaf(now mono.Time, p *peer, b *mailbox, fx *Effects) {
	e.leaves.remember(p.id, b.key)
	fx.note(p.id, bothLeavesText, b.remote.String())
	e.removePeer(now, p, ReasonReplaced, fx) // if p is visible, it has restarted as a leaf
}

// staticIsLeaf handles a static endpoint at which this leaf has found another leaf.
func (e *Engine) staticIsLeaf(now mono.Time, s *staticEndpoint, fx *Effects) {
	if !s.isReportedLeaf && !s.remembered {
		fx.note(zre.ID{}, leaves.StaticIsLeaf, s.endpoint.String())
	}
	s.isReportedLeaf = true
	s.attempt.failed(now, s.mailbox, &Lost{Why: leaves.StaticIsLeaf})
	e.links.dropMailbox(s.mailbox, bothLeavesText, fx)
	s.mailbox = nil
	s.dialAt = now.Add(leafRetryDelay)
}
