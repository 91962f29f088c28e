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
	group      []groupSeq
}

// groupSeq is the last shout to a group since ENTER.
type groupSeq struct {
	name string
	seq  uint64
	// groupChanges is how many changes of our own membership were considered. At each of
	// them, shouts may arrive late or be missing.
	groupChanges int
	exits        int // how many of heardFrom.exits were considered
}

// toggled counts how often a node has joined or left a group.
type toggled struct {
	group string
	times int
}

// maxOldChanges is how many earlier changes of a node's membership may still be in flight to a sender when its
// first shout arrives.
const maxOldChanges = 4

// entered allows whispers and shouts of a peer to continue from any number.
func (n *node) entered(id zre.ID) {
	h := n.heardFromPeer(id)
	h.newSession = true
	h.group = nil
}

func (n *node) heardFromPeer(id zre.ID) *heardFrom {
	h := n.heardFrom[id]
	if h == nil {
		h = &heardFrom{newSession: true}
		n.heardFrom[id] = h
	}
	return h
}

// rejoined allows shouts to a group to continue from another number.
func (n *node) rejoined(group string) {
	i := slices.IndexFunc(n.toggled, func(t toggled) bool { return t.group == group })
	if i < 0 {
		n.toggled = append(n.toggled, toggled{group: group})
		return // first join: there were no shouts before
	}
	n.toggled[i].times++
}

func (n *node) toggles(group string) int {
	for _, t := range n.toggled {
		if t.group == group {
			return t.times
		}
	}
	return 0
}

func (h *heardFrom) groupAt(name string) int {
	return slices.IndexFunc(h.group, func(g groupSeq) bool { return g.name == name })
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
		*h = heardFrom{life: r.From, newSession: true, exits: h.exits}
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
	i, toggles := h.groupAt(r.Group), n.toggles(r.Group)
	if i < 0 {
		h.group = append(h.group, groupSeq{name: r.Group, seq: r.Seq, groupChanges: max(0, toggles-maxOldChanges)})
		return
	}
	g := &h.group[i]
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
