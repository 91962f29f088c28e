package check

import (
	"cmp"
	"slices"

	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

// checkQuiet checks what must hold when the faults are over and the applications are
// quiet.
func (s *Suite) checkQuiet(at *history.Record) {
	for _, n := range s.order {
		if !n.up || n.foreign {
			continue
		}
		for _, o := range s.order {
			if o != n && o.up {
				s.checkPair(n, o, history.Record{At: at.At, Node: n.id, Life: n.life, Peer: o.id})
			}
		}
		for _, v := range n.peers {
			if o := s.nodes[v.id]; o == nil || !o.up {
				r := history.Record{At: at.At, Node: n.id, Life: n.life, Peer: v.id}
				s.fail("together", &r, "the peer has stopped but is still visible")
			}
		}
		s.checkLeader(n, at)
	}
}

// checkPair checks what n knows of o.
func (s *Suite) checkPair(n, o *node, r history.Record) {
	v := n.view(o.id)
	switch {
	case v == nil && n.mesh == o.mesh:
		s.fail("together", &r, "the peer is running but not visible")
		return
	case v == nil:
		return
	case n.mesh != o.mesh:
		s.fail("together", &r, "the peer is visible but belongs to mesh %q, not %q", o.mesh, n.mesh)
		return
	case v.refused:
		s.fail("reachable", &r, "Whisper reported the peer as unknown, but no EXIT followed")
	case !slices.Equal(v.groups, o.groups):
		s.fail("groups", &r, "the peer is seen in groups %v but is in %v", v.groups, o.groups)
	}
	if f := n.flow(o.id); f != nil && !o.foreign && !f.void && len(f.unread) > 0 {
		s.fail("arrived", &r, "message %d did not arrive, although there was no EXIT (%d missing in total)",
			f.unread[0], len(f.unread))
	}
}

// leaderView is the leader of a group, as a node was told.
type leaderView struct {
	group string
	id    zre.ID
}

// leads handles a LEADER event.
func (s *Suite) leads(n *node, r *history.Record) {
	i, found := slices.BinarySearchFunc(n.leader, r.Group, func(l leaderView, g string) int { return cmp.Compare(l.group, g) })
	if found {
		n.leader[i].id = r.Peer
	} else {
		n.leader = slices.Insert(n.leader, i, leaderView{r.Group, r.Peer})
	}
}

// leaderless handles a peer that leaves a group, or all groups if group is empty. A group
// without its leader has none until the next LEADER, which no event reports.
func (n *node) leaderless(id zre.ID, group string) {
	n.leader = slices.DeleteFunc(n.leader, func(l leaderView) bool {
		isLeftGroup := group == "" || l.group == group
		return l.id == id && isLeftGroup
	})
}

// checkLeader checks each group of n that has a leader: the leader runs and is a member,
// and all members that know a leader agree.
func (s *Suite) checkLeader(n *node, at *history.Record) {
	for _, l := range n.leader {
		if !slices.Contains(n.groups, l.group) {
			continue
		}
		r := history.Record{At: at.At, Node: n.id, Life: n.life, Peer: l.id}
		leader := s.nodes[l.id]
		isStranger := leader == nil && !s.cfg.Sync // a real network may have nodes without records
		isMember := leader != nil && leader.up && slices.Contains(leader.groups, l.group)
		if !isStranger && !isMember {
			s.fail("leader", &r, "the leader of group %s is not a member", l.group)
		}
		for _, o := range s.order {
			if o.up && o.mesh == n.mesh && o.id.Compare(n.id) > 0 && slices.Contains(o.groups, l.group) {
				s.sameLeader(l, o, &r)
			}
		}
	}
}

func (s *Suite) sameLeader(l leaderView, o *node, r *history.Record) {
	for _, other := range o.leader {
		if other.group == l.group && other.id != l.id {
			s.fail("leader", r, "the peer leads group %s, but according to %s the leader is %s", l.group, history.Short(o.id), history.Short(other.id))
		}
	}
}
