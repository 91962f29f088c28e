package node

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// election is this node's view of the leadership of one group.
//
// The leader is the contender with the lowest ID, as in C Zyre. A contender is a member that has
// sent us ELECT with its own ID, in its current session and membership. So the leader follows from
// the membership: nodes that agree on the members agree on the leader, whatever messages were lost
// or crossed. go-zyre nodes announce their candidacy to each other once, when both are in
// the group. Members that run other implementations need a wave.
type election struct {
	group    string
	dirty    bool      // it is listed in elections.dirty, and awaits reviewElections
	contests bool      // this node contends while it is in the group
	since    mono.Time // when this node joined

	contenders []*peer // sorted by ID, without this node
	newMembers []*peer // members that do not know yet whether this node contends

	leader       zre.ID    // zero if there is none
	nextLeader   zre.ID    // the leader from nextLeaderAt on
	nextLeaderAt mono.Time // mono.Never if no change is due

	wave wave
}

// elections holds the state of each election: in a map, and sorted by group.
type elections struct {
	byGroup map[string]*election
	sorted  []*election // the same elections, so that loops have a fixed order
	dirty   []*election // elections whose members have changed, for reviewElections
}

func (es *elections) get(group string) *election { return es.byGroup[group] }

// getOrCreate returns the election of a group, and creates it if there is none.
func (es *elections) getOrCreate(group string) *election {
	el := es.byGroup[group]
	if el == nil {
		el = &election{group: group, nextLeaderAt: mono.Never, wave: idleWave()}
		es.byGroup[group] = el
		i, _ := slices.BinarySearchFunc(es.sorted, group, compareElection)
		es.sorted = slices.Insert(es.sorted, i, el)
	}
	return el
}

// markDirty makes reviewElections check el.
func (es *elections) markDirty(el *election) {
	if !el.dirty {
		el.dirty = true
		es.dirty = append(es.dirty, el)
	}
}

// prune removes el if it holds nothing. This limits elections to the groups of entered peers and
// the groups that this node contests.
func (es *elections) prune(el *election) {
	if el.dirty || el.contests || len(el.contenders) > 0 || !el.leader.IsZero() || len(el.wave.voters) > 0 {
		return
	}
	if i, found := slices.BinarySearchFunc(es.sorted, el.group, compareElection); found {
		es.sorted = slices.Delete(es.sorted, i, i+1)
		delete(es.byGroup, el.group)
	}
}

func compareElection(el *election, group string) int {
	switch {
	case el.group < group:
		return -1
	case el.group > group:
		return 1
	}
	return 0
}

// addContender adds p to the contenders.
func (el *election) addContender(p *peer) {
	if i, found := slices.BinarySearchFunc(el.contenders, p.id, comparePeer); !found {
		el.contenders = slices.Insert(el.contenders, i, p)
	}
}

// removeContender removes p from the contenders.
func (el *election) removeContender(p *peer) {
	if i, found := slices.BinarySearchFunc(el.contenders, p.id, comparePeer); found {
		el.contenders = slices.Delete(el.contenders, i, i+1)
	}
}

// isContender reports whether id is a contender. It may be this node's.
func (e *Engine) isContender(el *election, id zre.ID) bool {
	if id == e.cfg.ID {
		return e.weContend(el)
	}
	_, found := slices.BinarySearchFunc(el.contenders, id, comparePeer)
	return found
}

// weContend reports whether this node is a contender.
func (e *Engine) weContend(el *election) bool { return el.contests && e.joined.contains(el.group) }

// lowestContender returns the contender that should lead, or zero if there is none.
func (e *Engine) lowestContender(el *election) (id zre.ID) {
	if len(el.contenders) > 0 {
		id = el.contenders[0].id
	}
	weAreLowest := id.IsZero() || e.cfg.ID.Compare(id) < 0
	if e.weContend(el) && weAreLowest {
		id = e.cfg.ID
	}
	return id
}

// memberJoined updates an election after an entered peer has joined the group.
func (e *Engine) memberJoined(p *peer, group string) {
	if el := e.elections.get(group); el != nil {
		el.newMembers = append(el.newMembers, p)
		e.elections.markDirty(el)
	}
}

// repeatCandidacies makes this node announce its candidacies to p again, because an ELECT may have been
// lost with a mailbox.
func (e *Engine) repeatCandidacies(p *peer) {
	for _, group := range p.profile.groups {
		if el := e.elections.get(group); el != nil && !slices.Contains(el.newMembers, p) {
			el.newMembers = append(el.newMembers, p)
			e.elections.markDirty(el)
		}
	}
}

// memberLeft updates an election after a peer has left the group.
func (e *Engine) memberLeft(p *peer, group string) {
	el := e.elections.get(group)
	if el == nil {
		return
	}
	el.removeContender(p)
	el.wave.removeMember(p)
	el.newMembers = slices.DeleteFunc(el.newMembers, func(q *peer) bool { return q == p })
	e.elections.markDirty(el)
}

// joinedOwn updates an election after this node has joined the group: no member knows yet
// whether it contends.
func (e *Engine) joinedOwn(now mono.Time, group string) {
	if el := e.elections.get(group); el != nil {
		el.since = now
		el.newMembers = slices.Clone(e.members[group])
		e.elections.markDirty(el)
	}
}

// leftOwn updates an election after this node has left the group. It keeps the contenders, in
// case this node returns.
func (e *Engine) leftOwn(group string) {
	if el := e.elections.get(group); el != nil {
		el.leader = zre.ID{}
		el.newMembers = nil
		el.wave.removeChallenger(e.cfg.ID)
		e.elections.markDirty(el)
	}
}

// reviewElections handles membership changes. It runs at the end of each call, because sending can
// end a peer's session.
func (e *Engine) reviewElections(now mono.Time, fx *Effects) {
	es := &e.elections
	for i := 0; i < len(es.dirty) && !e.stopping; i++ { // sending may add more
		el := es.dirty[i]
		el.dirty = false
		e.announceCandidacy(now, el, fx)
		e.reviewWave(now, el, fx)
		e.scheduleLeader(now, el)
		es.prune(el)
	}
	clear(es.dirty)
	es.dirty = es.dirty[:0]
}

// announceCandidacy informs new go-zyre members that this node is a contender.
func (e *Engine) announceCandidacy(now mono.Time, el *election, fx *Effects) {
	newMembers := el.newMembers
	el.newMembers = nil
	if !e.weContend(el) || len(newMembers) == 0 {
		return
	}
	m := voteMsg(zre.KindElect, el.group, e.cfg.ID)
	hasVoters := false
	for _, p := range newMembers {
		if p.profile.isGoZyre {
			e.sendVote(now, p, m, fx)
		}
		hasVoters = hasVoters || p.profile.votesInWaves
	}
	if hasVoters && e.shouldStartWave(el) {
		e.startWave(now, el, fx)
	}
}

// scheduleLeader schedules a change of leader if the wrong node leads. The change waits a
// moment, since members often come and go together. The first node in a group waits longer, as
// others may be about to join.
func (e *Engine) scheduleLeader(now mono.Time, el *election) {
	best := e.lowestContender(el)
	if !el.leader.IsZero() && !e.isContender(el, el.leader) {
		el.leader = zre.ID{}
	}
	if best.IsZero() || best == el.leader || !e.joined.contains(el.group) {
		el.nextLeaderAt = mono.Never
		return
	}
	if el.nextLeaderAt != mono.Never && el.nextLeader == best {
		return
	}
	el.nextLeader = best
	el.nextLeaderAt = now.Add(leaderSettleDelay)
	if best == e.cfg.ID {
		el.nextLeaderAt = max(el.nextLeaderAt, el.since.Add(loneLeaderDelay))
	}
	e.wake(el.nextLeaderAt)
}

// tickElections announces the leaders that are due.
func (e *Engine) tickElections(now mono.Time, fx *Effects) {
	for _, el := range e.elections.sorted {
		if now >= el.nextLeaderAt {
			el.nextLeaderAt = mono.Never
			if e.lowestContender(el) != el.nextLeader {
				continue // the contender has just left: see reviewElections
			}
			e.setLeader(el, el.nextLeader, fx)
			if len(e.electorate(el)) > 0 && e.shouldStartWave(el) {
				e.startWave(now, el, fx)
			}
		}
		e.wake(el.nextLeaderAt)
		e.tickWave(now, el, fx)
	}
}

// setLeader makes id the leader and notifies the application.
func (e *Engine) setLeader(el *election, id zre.ID, fx *Effects) {
	el.nextLeaderAt = mono.Never
	if el.leader == id {
		return
	}
	el.leader = id
	ev := Event{Kind: Leader, Peer: id, Name: e.cfg.Name, Group: el.group}
	if p := e.peers.get(id); p != nil {
		ev.Name = p.profile.name
	}
	fx.Events = append(fx.Events, ev)
}

// vote handles ELECT and LEADER. The sender must be in the group. This node need not be, as in
// C.
func (e *Engine) vote(now mono.Time, p *peer, m *zre.Msg, fx *Effects) {
	if _, in := slices.BinarySearch(p.profile.groups, m.Group); !in {
		return // the sender has left meanwhile, or the message is a filler
	}
	id, err := zre.ParseID(m.Node)
	if err != nil || id.IsZero() {
		e.note(p.id, "peer announced a leader that is not a valid node ID", m.Kind.String(), fx)
		return
	}
	if len(e.elections.sorted) >= maxElections && e.elections.get(m.Group) == nil && !e.joined.contains(m.Group) {
		e.note(p.id, "vote ignored: too many groups have elections", "", fx)
		return
	}
	el := e.elections.getOrCreate(m.Group)
	switch {
	case id == p.id:
		el.addContender(p)
	case !p.profile.isGoZyre && id.Compare(p.id) > 0:
		el.removeContender(p) // a contender would not follow a higher ID
	}
	if !p.profile.isGoZyre {
		p.profile.votesInWaves = true
		e.heardWave(now, p, el, m.Kind, id, fx)
	}
	e.scheduleLeader(now, el)
	e.elections.prune(el)
}

// sendVote sends an ELECT or LEADER if p can still receive it.
func (e *Engine) sendVote(now mono.Time, p *peer, m *zre.Msg, fx *Effects) {
	if p.visible() && p.canSend() {
		e.sendControl(now, p, m, fx)
	}
}

// voteMsg returns a new ELECT or LEADER. The effects of one call can contain several.
func voteMsg(kind zre.Kind, group string, id zre.ID) *zre.Msg {
	return &zre.Msg{Kind: kind, Group: group, Node: id.String()}
}
