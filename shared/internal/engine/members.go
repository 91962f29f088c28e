package engine

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	content "github.com/zyremesh/go-zyre/shared/engine"
	"github.com/zyremesh/go-zyre/zre"
)

// member is another peer in the group of the map.
type member struct {
	id     zre.ID
	joined mono.Time
	gone   bool // it has left the group

	greeted  bool // it has called sync
	responds bool // it has called sync or answered a call
	listens  bool // it only listens to the group, as far as this member can tell
	takesPut bool // it has announced the endpoint put
	hasFile  bool // it has announced a file
	owns     bool // it has sent a bound entry

	sync     *Call // our call of sync under way
	probe    *Call
	asked    bool // there was a call of sync
	early    bool // that call was made before its turn in the schedule
	again    bool // it is to be asked again soon
	waits    bool // the last state that it has told is stateWaiting
	answered bool // it has sent all its entries
	failed   bool // a call of sync has failed

	serving int  // its calls of sync under way
	served  bool // one such call was complete

	queue     queue
	large     backlog
	sending   bool // it is counted in Machine.senders
	put       *Call
	fastUntil mono.Time // until when its link counts as fast
}

// Members returns how many other members there are.
func (m *Machine) Members() int { return len(m.order) }

// Keepers returns the other members that have a file.
func (m *Machine) Keepers() (ids []zre.ID) {
	for _, p := range m.order {
		if p.hasFile {
			ids = append(ids, p.id)
		}
	}
	return ids
}

// Joined notes that a peer has joined the group.
func (m *Machine) Joined(now mono.Time, id zre.ID) {
	if m.phase >= Stopped || m.members[id] != nil {
		return
	}
	p := &member{id: id, joined: now}
	m.members[id] = p
	m.order = append(m.order, p)
	delete(m.former, id)
	m.schedule.Joined(now, id)
}

// Left notes that a peer has left the group, or has exited.
func (m *Machine) Left(now mono.Time, id zre.ID, exited bool) {
	if m.phase >= Stopped {
		return
	}
	if p := m.members[id]; p != nil {
		m.remove(p)
	}
	if exited {
		delete(m.former, id)
	} else {
		m.former[id] = true
	}
	delete(m.warned, id)
	m.schedule.Left(now, id)
	m.content.Exited(m.steady(now), id)
}

func (m *Machine) remove(p *member) {
	p.gone = true
	delete(m.members, p.id)
	m.order = slices.DeleteFunc(m.order, func(other *member) bool { return other == p })
	m.expected = slices.DeleteFunc(m.expected, func(id zre.ID) bool { return id == p.id })
	m.dropBacklog(p)
	m.cancel(p.probe)
	if !m.trusted && !p.listens && p.sync != nil && p.sync.silent {
		m.note(Note{Level: Warning, Text: "a member of a shared map has gone without sending its entries", Peer: p.id})
	}
	// A member that closes still finishes the answers that it has begun.
	if p.sync != nil && !p.sync.hasBegun() {
		m.cancel(p.sync)
	}
}

// Receive takes an entry that a peer has shouted.
func (m *Machine) Receive(now mono.Time, from zre.ID, message []byte) {
	if m.phase >= Stopped {
		return
	}
	p := m.members[from]
	switch {
	case p != nil && !p.listens:
		m.take(now, p, message, justWritten)
	case m.former[from] && isBound(message):
		// The entry has ended with the membership of its writer.
	default:
		m.defendOverdue(now, message)
		m.report(from, m.content.Receive(m.steady(now), from, message))
	}
}

// ReceivePut takes an entry of a call of put.
func (m *Machine) ReceivePut(now mono.Time, from zre.ID, message []byte) {
	if m.members[from] != nil || !isBound(message) {
		m.Receive(now, from, message)
	}
}

// take takes an entry of a member, where its TTL lasts for the time left.
func (m *Machine) take(now mono.Time, p *member, message []byte, left time.Duration) {
	if mayBeBound(message) && isBound(message) {
		if p.gone {
			return
		}
		p.owns = true
	}
	m.defendOverdue(now, message)
	m.report(p.id, m.content.Take(m.steady(now), p.id, message, left))
}

// report logs the first refused entry of a peer.
func (m *Machine) report(from zre.ID, err error) {
	if err != nil && !m.warned[from] {
		m.warned[from] = true
		m.note(Note{Level: Warning, Text: "an entry of a shared map was refused, and is missing here", Peer: from, Err: err})
	}
}

// Slot names what a newer entry of the same writer replaces: a key has a shared entry and a
// bound one. Keys have no spaces.
func Slot(e *content.Entry) string {
	if e.Bound {
		return e.Key + " bound"
	}
	return e.Key
}
