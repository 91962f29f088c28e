package zyre

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/node"
)

// filterOrder keeps whispers and shouts behind an earlier Subscribe whose filter a peer has had no room for.
type filterOrder struct {
	owed        []ID // the peers that have yet to be sent a change of the filters
	delaysShout []ID // those of them for which a Shout with other reachable members has had to wait
}

// noteOwedFilters updates the order after a flush. The caller must hold Node.mu and mu.
func (t *topicDriver) noteOwedFilters() {
	o := &t.order
	var owed []ID
	for i := range t.whispers {
		if w := &t.whispers[i]; w.Messages == 0 && w.OwesFilters() {
			owed = append(owed, w.To)
		}
	}
	isServed := func(peer ID) bool { return !slices.Contains(owed, peer) }
	if slices.ContainsFunc(o.owed, isServed) {
		t.n.mu.waiters.room.Broadcast()
	}
	o.owed = owed
	o.delaysShout = slices.DeleteFunc(o.delaysShout, isServed)
	t.owesFilters = len(owed) > 0
}

// overtakes reports whether c has to wait until a peer has been sent this node's filters. TryShout and ShoutLatest
// cannot wait, so they may overtake.
func (t *topicDriver) overtakes(c node.Command) (mustWait bool) {
	o := &t.order
	switch c := c.(type) {
	case *node.WhisperTo:
		return slices.Contains(o.owed, c.Peer)
	case *node.ShoutTo:
		if c.Partial {
			return false
		}
		members := slices.DeleteFunc(t.n.mu.engine.PeersByGroup(c.Group), func(p node.PeerInfo) bool {
			return !hooks.Selection(c.Only).Has(p.ID)
		})
		for _, member := range members {
			if !slices.Contains(o.owed, member.ID) {
				continue
			}
			mustWait = true
			isWaiting := func(other node.PeerInfo) bool { return other.ID != member.ID && other.State == node.StateReady }
			if !slices.Contains(o.delaysShout, member.ID) && slices.ContainsFunc(members, isWaiting) {
				o.delaysShout = append(o.delaysShout, member.ID) // so that it is disconnected if it stays stuck
			}
		}
	}
	return mustWait
}
