package story

import (
	"cmp"

	"github.com/zyremesh/go-zyre/internal/zrelog/goodbye"
)

// An ending is the goodbye of a run.
type ending struct {
	run     int64 // 0 if none of its records had arrived
	created int64 // see Change.createdAt
}

// endings remembers goodbyes for longer than their nodes, so that a late record brings none back.
type endings struct{ memory[ending] }

// haveMostSeenLeave reports whether at least half of the running nodes that know n have reported its
// goodbye. One report must not silence a node that the others see.
func (s *Story) haveMostSeenLeave(n *node) bool {
	lead := 0
	for _, peer := range s.order {
		switch {
		case peer.sees[n].state == Left:
			lead++
		case sees(peer, n) && peer.state != Missing && s.endings.of(peer.id) == ending{}:
			lead--
		}
	}
	return lead >= 0
}

// add records that c reports the goodbye of n.
func (e *endings) add(n *node, c *Change) {
	before := e.of(n.id)
	e.put(n.id, ending{cmp.Or(before.run, n.run), max(before.created, c.createdAt())})
}

// isLate reports whether c comes from a run that has said goodbye. If c shows that its node is running
// again, isLate forgets the goodbye.
func (e *endings) isLate(c *Change) bool {
	end := e.of(c.Node)
	if end == (ending{}) {
		return false
	}
	isSameRun := end.run == 0 || c.Run == 0 || c.Run == end.run
	if isSameRun && !goodbye.IsOutlived(end.created, c.createdAt()) {
		return true
	}
	e.remove(c.Node)
	return false
}
