package node

import (
	"slices"
	"sort"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// wave is an election among members that run other implementations. It is the algorithm of C
// Zyre, echo with extinction. A contender sends ELECT with its ID to all members. A member
// that gets a lower ID than the one it follows adopts the lower one and forwards it. A member
// that has received the ID from all others returns it to the member that brought it. When the
// contender has it back from all, it sends LEADER, which every member repeats once to all
// others.
//
// This node takes part so that those members' vote counts are correct, and to inform them of the
// leader. They form the electorate: the members that have sent us ELECT or LEADER. No other member
// is sent these messages, because pyre, zyre.js and NetMQ drop a peer that sends them. This node
// needs no wave to choose its own leader.
//
// C counts messages and compares the count with the current number of members, so its elections can
// hang when members come and go. This node remembers each member's messages, checks again whenever
// the electorate changes, and aborts a wave that takes too long.
type wave struct {
	challenger zre.ID  // the contender that the wave elects; zero if no wave runs
	parent     *peer   // the member that brought the wave; nil if it is ours, or if that member has left
	echoed     bool    // all members have sent us the ID, and we have returned it
	leader     zre.ID  // the ID in the LEADER messages; zero before the first
	relayed    bool    // we have sent LEADER too
	voters     []voter // the members with which ELECT or LEADER was exchanged, sorted by ID; kept across waves

	timeoutAt mono.Time // when the wave has taken too long; mono.Never if none runs
}

// voter records the messages exchanged with one member of the electorate in a wave.
type voter struct {
	peer        *peer
	elect       zre.ID // the ID in its last ELECT; we may not know that node yet
	leader      zre.ID // the ID in its last LEADER
	sentElect   bool   // it was sent our ELECT
	resentElect bool   // it was sent our ELECT again, after it had restarted the election
}

func idleWave() wave { return wave{timeoutAt: mono.Never} }

func (w *wave) idle() bool { return w.challenger.IsZero() }

// voter returns the record of p, which it adds if necessary. The result is valid until the next call.
func (w *wave) voter(p *peer) *voter {
	i := sort.Search(len(w.voters), func(i int) bool { return comparePeer(w.voters[i].peer, p.id) >= 0 })
	if i == len(w.voters) || w.voters[i].peer != p {
		w.voters = append(w.voters, voter{})
		copy(w.voters[i+1:], w.voters[i:])
		w.voters[i] = voter{peer: p}
	}
	return &w.voters[i]
}

// removeMember removes a member. The wave ends if that member was its challenger.
func (w *wave) removeMember(p *peer) {
	w.voters = slices.DeleteFunc(w.voters, func(v voter) bool { return v.peer == p })
	if w.parent == p {
		w.parent = nil
	}
	w.removeChallenger(p.id)
}

// removeChallenger ends the wave of a challenger that has left the group.
func (w *wave) removeChallenger(id zre.ID) {
	if w.challenger == id {
		w.end()
	}
}

// end ends the wave. Other contenders that members have nominated may start the next one.
func (w *wave) end() {
	over := w.challenger
	for i := range w.voters {
		v := &w.voters[i]
		v.leader = zre.ID{}
		v.sentElect = false
		v.resentElect = false
		if v.elect == over {
			v.elect = zre.ID{}
		}
	}
	*w = wave{voters: w.voters, timeoutAt: mono.Never}
}

// electorate returns the members of el's group that take part in waves.
func (e *Engine) electorate(el *election) []*peer {
	var all []*peer
	for _, p := range e.members[el.group] {
		if p.profile.votesInWaves && !p.profile.isGoZyre {
			all = append(all, p)
		}
	}
	return all
}

// mayLead reports whether id may lead: it is a member, or this node while it contends.
func (e *Engine) mayLead(el *election, id zre.ID) bool {
	if id == e.cfg.ID {
		return e.weContend(el)
	}
	_, found := slices.BinarySearchFunc(e.members[el.group], id, comparePeer)
	return found
}

// isLowest reports whether no contender is lower than id. There is no need to follow other
// waves, because that of the lowest contender will supersede them.
func (e *Engine) isLowest(el *election, id zre.ID) bool {
	best := e.lowestContender(el)
	return best.IsZero() || id.Compare(best) <= 0
}

// heardWave handles an ELECT or LEADER from a member of the electorate. Each can restart the wave, and so
// cause a message to all others. It is therefore ignored while its sender's owner is over its work budget.
// That cannot change the leader of a group that this node is in, and tickWave ends a wave that it stalls.
func (e *Engine) heardWave(now mono.Time, p *peer, el *election, kind zre.Kind, id zre.ID, fx *Effects) {
	if now < e.workDueAt(p) {
		return
	}
	sends := len(fx.Sends)
	if kind == zre.KindElect {
		e.heardElect(now, p, el, id, fx)
	} else {
		e.heardLeader(now, p, el, id, fx)
	}
	visits := len(e.members[el.group]) + len(e.elections.sorted) // the wave's timeout causes a tick
	e.chargeWork(now, p, time.Duration(visits)*visitTime+time.Duration(len(fx.Sends)-sends)*sendTime, fx)
}

// heardElect handles an ELECT from a member of the electorate.
func (e *Engine) heardElect(now mono.Time, p *peer, el *election, id zre.ID, fx *Effects) {
	w := &el.wave
	v := w.voter(p)
	repeats := !w.idle() && v.elect == w.challenger
	v.elect = id
	switch {
	case !e.mayLead(el, id):
		e.note(p.id, "peer nominated a node that is not a member of the group", id.String(), fx)
		return
	case !e.isLowest(el, id):
		if e.shouldStartWave(el) {
			e.startWave(now, el, fx)
			return
		}
	case w.idle(), id.Compare(w.challenger) < 0, repeats && id == w.challenger && id == p.id:
		e.follow(now, el, p, id, fx)
	}
	if !w.idle() {
		e.catchUp(now, p, el, repeats, fx)
	}
	e.advance(now, el, fx)
}

// catchUp sends p the messages of the current wave that it is missing, either because they were not
// sent yet or because p has restarted its election.
func (e *Engine) catchUp(now mono.Time, p *peer, el *election, repeats bool, fx *Effects) {
	w := &el.wave
	v := w.voter(p)
	switch {
	case v.elect.Compare(w.challenger) > 0:
		v.sentElect = false
		v.leader = zre.ID{}
		if w.parent == p {
			w.parent = nil // it no longer waits for us
		}
	case repeats && v.elect == w.challenger && p != w.parent && !v.resentElect:
		v.resentElect = true
		v.sentElect = false
	}
	if v.sentElect || p == w.parent {
		return
	}
	v.sentElect = true
	e.sendVote(now, p, voteMsg(zre.KindElect, el.group, w.challenger), fx)
	if w.relayed {
		e.sendVote(now, p, voteMsg(zre.KindLeader, el.group, w.leader), fx)
	}
}

// shouldStartWave reports whether this node should lead, and the current wave, if any, is not
// its own.
func (e *Engine) shouldStartWave(el *election) bool {
	return e.lowestContender(el) == e.cfg.ID && el.wave.challenger != e.cfg.ID
}

// follow adopts the wave of id, received from sender.
func (e *Engine) follow(now mono.Time, el *election, sender *peer, id zre.ID, fx *Effects) {
	w := &el.wave
	if w.challenger == id {
		w.end() // the same wave restarts below
	}
	e.sendElect(now, el, sender, id, fx)
	w.voter(sender).elect = id
}

// startWave starts a wave for this node.
func (e *Engine) startWave(now mono.Time, el *election, fx *Effects) {
	el.wave.end()
	e.sendElect(now, el, nil, e.cfg.ID, fx)
}

// sendElect sends ELECT to the electorate, except to the member that brought it.
func (e *Engine) sendElect(now mono.Time, el *election, sender *peer, id zre.ID, fx *Effects) {
	w := &el.wave
	w.challenger = id
	w.parent = sender
	w.timeoutAt = now.Add(waveTimeout)
	e.wake(w.timeoutAt)
	w.echoed = false
	w.leader = zre.ID{}
	w.relayed = false
	for i := range w.voters {
		w.voters[i].sentElect = false
		w.voters[i].resentElect = false
		w.voters[i].leader = zre.ID{}
	}
	m := voteMsg(zre.KindElect, el.group, id)
	for _, p := range e.electorate(el) {
		if p != sender {
			w.voter(p).sentElect = true
			e.sendVote(now, p, m, fx)
		}
	}
}

// heardLeader handles a LEADER from a member of the electorate.
func (e *Engine) heardLeader(now mono.Time, p *peer, el *election, id zre.ID, fx *Effects) {
	w := &el.wave
	if !e.mayLead(el, id) {
		e.note(p.id, "peer follows a node that is not a member of the group", id.String(), fx)
		return
	}
	switch {
	case !e.isLowest(el, id):
		if e.shouldStartWave(el) {
			e.startWave(now, el, fx)
		}
		return
	case w.idle():
		e.waveEnded(el, id, fx)
		return
	case id.Compare(w.challenger) > 0:
		return // it belongs to a wave that the current one has ended
	}
	w.voter(p).leader = id
	if w.leader != id {
		w.leader = id
		w.relayed = false
	}
	if !w.relayed {
		w.relayed = true
		e.sendLeader(now, el, id, fx)
	}
	e.advance(now, el, fx)
}

// sendLeader sends LEADER to the electorate.
func (e *Engine) sendLeader(now mono.Time, el *election, id zre.ID, fx *Effects) {
	m := voteMsg(zre.KindLeader, el.group, id)
	for _, p := range e.electorate(el) {
		e.sendVote(now, p, m, fx)
	}
}

// advance moves the wave to its next step once the whole electorate agrees.
func (e *Engine) advance(now mono.Time, el *election, fx *Effects) {
	w := &el.wave
	if w.idle() {
		return
	}
	all := e.electorate(el)
	if len(all) == 0 {
		w.end()
		return
	}
	agree := func(said func(*voter) zre.ID, id zre.ID) bool {
		return !slices.ContainsFunc(all, func(p *peer) bool { return said(w.voter(p)) != id })
	}
	if !w.echoed && agree(func(v *voter) zre.ID { return v.elect }, w.challenger) {
		w.echoed = true
		switch {
		case w.challenger == e.cfg.ID:
			w.leader = e.cfg.ID
			w.relayed = true
			e.sendLeader(now, el, e.cfg.ID, fx)
		case w.parent != nil:
			w.voter(w.parent).sentElect = true
			e.sendVote(now, w.parent, voteMsg(zre.KindElect, el.group, w.challenger), fx)
		}
	}
	if id := w.leader; !id.IsZero() && agree(func(v *voter) zre.ID { return v.leader }, id) {
		w.end()
		e.waveEnded(el, id, fx)
	}
}

// waveEnded sets the leader after a wave. For a group that this node has not joined, waves are its
// only source of information.
func (e *Engine) waveEnded(el *election, id zre.ID, fx *Effects) {
	isOnlyEvidence := !e.joined.contains(el.group) && e.isContender(el, id)
	if id == e.lowestContender(el) || isOnlyEvidence {
		e.setLeader(el, id, fx)
	}
}

// reviewWave checks the wave after the electorate has changed: an unknown challenger may be a
// member now, and members that did not answer may have left.
func (e *Engine) reviewWave(now mono.Time, el *election, fx *Effects) {
	w := &el.wave
	for i := range w.voters {
		v := w.voters[i]
		if v.elect.IsZero() || !e.mayLead(el, v.elect) || !e.isLowest(el, v.elect) {
			continue
		}
		if w.idle() || v.elect.Compare(w.challenger) < 0 {
			e.follow(now, el, v.peer, v.elect, fx)
			break
		}
	}
	e.advance(now, el, fx)
}

// tickWave aborts a wave that is stuck because a member has lost count. C still expects a LEADER
// from each member, so it is sent one.
func (e *Engine) tickWave(now mono.Time, el *election, fx *Effects) {
	w := &el.wave
	if now < w.timeoutAt {
		e.wake(w.timeoutAt)
		return
	}
	sentLeader := w.relayed
	w.end()
	if !sentLeader && !el.leader.IsZero() {
		e.sendLeader(now, el, el.leader, fx)
	}
}
