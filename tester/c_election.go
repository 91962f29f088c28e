package tester

import (
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// cElection is an election of one group as C runs it. Each candidate floods its ID, lower
// IDs stop higher ones, and the lowest sends LEADER once all members have returned its
// ID. Messages are counted and compared with the current number of members, and there is
// no timeout. So the election may never end, or end with different leaders.
type cElection struct {
	group   string
	leader  zre.ID // zero: none, or the node itself
	last    zre.ID // the last leader that was reported to the application
	running *cWave // nil: none

	// isMisled is true if last is the node itself only because a late beacon has added a node that had
	// left, and its next leaving beacon was counted as the exit of the only other member.
	isMisled bool
}

// cWave is the wave that a node follows, and what it has counted.
type cWave struct {
	challenger, parent zre.ID
	elects, leads      int
}

// String describes the state of the election, to explain why it does not end.
func (b *cElection) String() string {
	if b.running == nil {
		return "no election is running"
	}
	return fmt.Sprintf("an election is running, with %d ELECT and %d LEADER counted", b.running.elects, b.running.leads)
}

func (f *foreign) ballot(group string) *cElection {
	if i := slices.IndexFunc(f.ballots, func(b *cElection) bool { return b.group == group }); i >= 0 {
		return f.ballots[i]
	}
	b := &cElection{group: group}
	f.ballots = append(f.ballots, b)
	return b
}

// contends reports whether the node wants to lead a group once it is in it.
func (f *foreign) contends(group string) bool {
	return f.votes && slices.Contains(f.cfg.Contest, group)
}

// members returns the number of peers in a group, including dead ones that are still
// listed.
func (f *foreign) members(group string) (n int) {
	for _, p := range f.peers {
		if slices.Contains(p.groups, group) {
			n++
		}
	}
	return n
}

func (f *foreign) toMembers(b *cElection, but zre.ID, k zre.Kind, id zre.ID, fx *node.Effects) {
	for _, p := range f.peers {
		if p.id != but && slices.Contains(p.groups, b.group) {
			f.send(p, zre.Msg{Kind: k, Group: b.group, Node: id.String()}, fx)
		}
	}
}

// initiate abandons the running election, at this node only.
func (f *foreign) initiate(b *cElection, fx *node.Effects) {
	b.running = &cWave{challenger: f.cfg.ID}
	b.leader = zre.ID{}
	f.toMembers(b, zre.ID{}, zre.KindElect, f.cfg.ID, fx)
}

// restart restarts the election, or wins it if the node is alone.
func (f *foreign) restart(b *cElection, alone bool, fx *node.Effects) {
	b.running = nil
	if alone {
		b.leader = zre.ID{}
		b.last = f.cfg.ID
		return
	}
	f.initiate(b, fx)
}

// peerEntered handles a HELLO. Its groups count even if the node is not in them.
func (f *foreign) peerEntered(p *foreignPeer, fx *node.Effects) {
	for _, g := range p.groups {
		if f.contends(g) {
			f.initiate(f.ballot(g), fx)
		}
	}
}

// groupChanged handles JOIN and LEAVE.
func (f *foreign) groupChanged(p *foreignPeer, m *zre.Msg, fx *node.Effects) {
	if !f.contends(m.Group) || !slices.Contains(f.own, m.Group) {
		return
	}
	switch b := f.ballot(m.Group); {
	case m.Kind == zre.KindJoin:
		f.initiate(b, fx)
	case b.leader == p.id:
		f.restart(b, f.members(m.Group) == 0, fx)
	}
}

// peerLeft handles a peer's exit. The peer is still counted as a member here, so a count of one
// means that this node is now alone, and wins.
func (f *foreign) peerLeft(p *foreignPeer, fx *node.Effects) {
	for _, g := range f.own {
		if !f.contends(g) {
			continue
		}
		b, n := f.ballot(g), f.members(g)
		isIncomplete := b.running != nil && b.running.leads != n
		if isIncomplete || b.leader == p.id {
			f.restart(b, n == 1, fx)
			b.isMisled = n == 1 && !p.ready
		}
	}
}

// vote handles ELECT and LEADER, even for groups that the node is not in.
func (f *foreign) vote(p *foreignPeer, m *zre.Msg, fx *node.Effects) {
	id, err := zre.ParseID(m.Node)
	if err != nil {
		f.crash = fmt.Sprintf("%s for %.40q from %s", m.Kind, m.Node, p.name)
		f.crashBy = p.id
		return
	}
	b := f.ballot(m.Group)
	if b.running == nil {
		b.running = &cWave{}
	}
	if m.Kind == zre.KindElect {
		f.elect(b, p, id, fx)
	} else {
		f.leaderSet(b, id, fx)
	}
}

func (f *foreign) elect(b *cElection, p *foreignPeer, id zre.ID, fx *node.Effects) {
	w := b.running
	if w.challenger.IsZero() || id.Compare(w.challenger) < 0 {
		*w = cWave{challenger: id, parent: p.id}
		f.toMembers(b, p.id, zre.KindElect, id, fx)
	}
	if id != w.challenger {
		return
	}
	if w.elects++; w.elects != f.members(b.group) {
		return
	}
	if w.challenger == f.cfg.ID {
		f.toMembers(b, zre.ID{}, zre.KindLeader, w.challenger, fx)
	} else if parentPeer := f.peer(w.parent); parentPeer != nil {
		f.send(parentPeer, zre.Msg{Kind: zre.KindElect, Group: b.group, Node: w.challenger.String()}, fx)
	}
}

func (f *foreign) leaderSet(b *cElection, id zre.ID, fx *node.Effects) {
	w := b.running
	if w.challenger.IsZero() {
		return // the empty election remains open
	}
	if id != f.cfg.ID && w.leads == 0 {
		f.toMembers(b, zre.ID{}, zre.KindLeader, w.challenger, fx)
	}
	if w.leads++; w.leads != f.members(b.group) {
		return
	}
	b.running = nil
	b.isMisled = false
	if f.peer(id) != nil {
		b.leader = id
		b.last = id
	} else if id == f.cfg.ID {
		b.last = id
	}
}
