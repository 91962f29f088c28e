package check

import (
	"slices"

	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

// heardFrom tracks what a node received from one sender. It survives EXIT, because no message may be repeated
// after the next ENTER.
type heardFrom struct {
	life       uint32 // the run of the sender
	n          uint64 // number of its last message here
	seq        uint64 // number of its last whisper here
	exits      int    // number of our EXITs that the sender has reported; its shouts until our ENTER do not count
	newSession bool   // no whisper since ENTER: the next one may have any number
	group      map[string]*groupSeq
}

// groupSeq is the last shout to a group since ENTER.
type groupSeq struct {
	seq uint64
	// groupChanges is how many changes of our own membership were considered. At each of
	// them, shouts may arrive late or be missing.
	groupChanges int
	exits        int // how many of heardFrom.exits were considered
}

// maxOldChanges is how many earlier changes of a node's membership may still be in flight to a sender when its
// first shout arrives.
const maxOldChanges = 4

// entered allows whispers and shouts of a peer to continue from any number.
func (n *node) entered(id zre.ID) {
	h := n.heardFromPeer(id)
	h.newSession = true
	clear(h.group)
}

func (n *node) heardFromPeer(id zre.ID) *heardFrom {
	h := n.heardFrom[id]
	if h == nil {
		h = &heardFrom{newSession: true, group: map[string]*groupSeq{}}
		n.heardFrom[id] = h
	}
	return h
}

// heard checks a received message: in order from each sender, no repetition, and between
// ENTER and EXIT no gap.
func (s *Suite) heard(n *node, r *history.Record) {
	h, from := n.heardFrom[r.Peer], s.nodes[r.Peer]
	switch {
	case r.Reason != "" && from != nil && from.foreign:
		return // another implementation may have been deceived about its peers
	case r.Reason != "":
		s.fail("order", r, "%s: %s", r.Kind, r.Reason)
		return
	case r.From < h.life:
		s.fail("order", r, "%s from run %d of the peer after one from run %d", r.Kind, r.From, h.life)
		return
	case r.From > h.life:
		if !h.newSession {
			s.fail("visible", r, "%s from run %d of the peer between ENTER and EXIT of run %d", r.Kind, r.From, h.life)
		}
		*h = heardFrom{life: r.From, newSession: true, exits: h.exits, group: map[string]*groupSeq{}}
	case r.N <= h.n:
		s.fail("order", r, "%s %d from run %d of the peer after %d: repeated or out of order", r.Kind, r.N, r.From, h.n)
		return
	}
	h.n = r.N
	if r.Kind == history.Whisper {
		if !h.newSession && r.Seq != h.seq+1 {
			s.fail("gap", r, "whisper %d after %d, with no EXIT in between", r.Seq, h.seq)
		}
		h.seq = r.Seq
		h.newSession = false
	} else {
		s.heardShout(n, h, r)
	}
	s.arrives(r)
}

func (s *Suite) heardShout(n *node, h *heardFrom, r *history.Record) {
	if !slices.Contains(n.groups, r.Group) {
		return // sent before the sender knew that we had left
	}
	g, toggles := h.group[r.Group], n.changes[r.Group]-1 // there were no shouts before the first join
	if g == nil {
		h.group[r.Group] = &groupSeq{seq: r.Seq, groupChanges: max(0, toggles-maxOldChanges)}
		return
	}
	switch {
	case r.Seq == g.seq+1:
	case g.exits < h.exits:
		g.exits = h.exits
	case g.groupChanges < toggles:
		g.groupChanges++
	default:
		s.fail("gap", r, "shout %d to group %s after %d, with no EXIT in between", r.Seq, r.Group, g.seq)
	}
	g.seq = r.Seq
}
