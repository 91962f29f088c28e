package member

import (
	"errors"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/zre"
)

// member is another peer in the map's group.
type member struct {
	id     zre.ID
	key    curve.Key
	rights Rights
	joined mono.Time
	gone   bool // it has left the group

	greeted    bool // it has called sync
	responds   bool // it has called sync or responded to a call
	listens    bool // it only listens to the group, as far as this member can tell
	acceptsPut bool // it has announced the endpoint put
	hasFile    bool // it has announced a file
	hasClock   bool // it has reported its clock
	hasBound   bool // it has sent a bound entry

	sync     *Call // our sync call in progress
	probe    *Call
	asked    bool // we have called its sync endpoint
	early    bool // that call was made before its turn in the schedule
	askAgain bool // it is to be asked again soon
	waits    bool // its last reported state is stateWaiting
	answered bool // it has sent all its entries
	failed   bool // a sync call has failed

	differs    bool      // its last response assumed different rules than this member has
	difference *digests  // the difference that remains after its responses; nil if none
	sentFor    *digests  // the difference at our last response to it, if it has no roster
	skipUntil  mono.Time // its scheduled syncs are skipped until then
	sentUntil  mono.Time

	boundVersion string // the version of its bound entries in its last complete response; "" if unknown

	serving int  // number of its sync calls in progress
	served  bool // one such call has completed

	invite      *Call // our invitation in progress
	needsInvite bool

	queue     queue
	large     backlog
	sending   bool // it is counted in Machine.senders
	put       *Call
	fastUntil mono.Time // its link is considered fast until then
}

// Members returns the number of other members, without the peers that only listen to the group.
func (m *Machine) Members() (n int) {
	for _, p := range m.order {
		if !p.listens {
			n++
		}
	}
	return n
}

// Holders returns the number of other members that are known to have a replica, and are allowed to
// relay the key.
func (m *Machine) Holders(key string) (n int) {
	for _, p := range m.order {
		if p.responds && p.rights.Writes(key) {
			n++
		}
	}
	return n
}

// Keepers returns the other members that have a file, and are allowed to relay the key.
func (m *Machine) Keepers(key string) (ids []zre.ID) {
	for _, p := range m.order {
		if p.hasFile && p.rights.Writes(key) {
			ids = append(ids, p.id)
		}
	}
	return ids
}

// Joined reports that a peer has joined the group.
func (m *Machine) Joined(now mono.Time, peer Sender) {
	id := peer.ID
	if m.phase >= Stopped || m.members[id] != nil {
		return
	}
	p := &member{id: id, key: peer.Key, rights: m.rightsOf(peer.Key), joined: now}
	m.members[id] = p
	m.order = append(m.order, p)
	if m.leaves[id] {
		m.leafMembers++
	}
	delete(m.former, id)
	m.addToSchedule(now, p)
}

// Left reports that a peer has left the group, or has exited.
func (m *Machine) Left(now mono.Time, id zre.ID, exited bool) {
	if m.phase >= Stopped {
		return
	}
	if p := m.members[id]; p != nil {
		m.remove(p)
		m.unschedule(now, p)
		m.countClocks(now)
	}
	if exited {
		delete(m.leaves, id)
		delete(m.former, id)
	} else {
		m.former[id] = true
	}
	delete(m.warned, id)
	m.content.Exited(m.steady(now), id)
}

func (m *Machine) remove(p *member) {
	p.gone = true
	delete(m.members, p.id)
	if m.leaves[p.id] {
		m.leafMembers--
	}
	m.order = slices.DeleteFunc(m.order, func(other *member) bool { return other == p })
	m.expected = slices.DeleteFunc(m.expected, func(id zre.ID) bool { return id == p.id })
	m.dropBacklog(p)
	m.cancel(p.probe)
	m.cancel(p.invite)
	if !m.trusted && !p.listens && p.sync != nil && p.sync.silent {
		m.note(Note{Level: Warning, Text: "a member of a shared map left without sending its entries", Peer: p.id})
	}
	// A closing member still finishes the responses that it has started.
	if p.sync != nil && !p.sync.hasBegun() {
		m.cancel(p.sync)
	}
}

// Receive merges an entry that a peer has shouted. It returns an error if the rules deny the entry.
func (m *Machine) Receive(now mono.Time, from Sender, message []byte) error {
	if m.phase >= Stopped {
		return nil
	}
	p := m.memberOf(from)
	var rights Rights
	if p != nil {
		rights = p.rights
	} else {
		rights = m.rightsOf(from.Key)
	}
	if err := m.admit(from.Key, rights, message); err != nil {
		m.report(from.ID, err)
		return err
	}
	before := m.forwardable(from.ID, message)
	isMember := p != nil && !p.listens
	switch {
	case isMember:
		if p.sync != nil && mayBeBound(message) {
			p.sync.isOvertaken = true
		}
		m.report(p.id, m.take(now, p, message, justWritten))
	case m.former[from.ID] && isBound(message):
		// The entry ended when its writer left the map.
	case m.former[from.ID]:
		// It was written by a member, whose stamps are accepted whatever its clock says.
		m.defendOverdue(now, message)
		m.report(from.ID, m.content.Take(m.steady(now), from.ID, message, justWritten))
	default:
		m.defendOverdue(now, message)
		m.report(from.ID, m.content.Receive(m.steady(now), from.ID, message))
	}
	m.forward(now, from, message, before, isMember || m.former[from.ID])
	return nil
}

// memberOf returns nil for a peer that is not a member, even if a member now has the same ID.
func (m *Machine) memberOf(peer Sender) *member {
	if p := m.members[peer.ID]; p != nil && p.key == peer.Key {
		return p
	}
	return nil
}

// ReceivePut is like Receive, for an entry in a put call.
func (m *Machine) ReceivePut(now mono.Time, from Sender, message []byte) error {
	if m.memberOf(from) == nil && isBound(message) {
		return nil
	}
	return m.Receive(now, from, message)
}

// takeAnswered merges an entry from a sync response, if the rules allow it.
func (m *Machine) takeAnswered(now mono.Time, c *Call, message []byte, left time.Duration) {
	p := c.member
	var err error
	if !m.isRedundant(p, message) {
		err = m.admit(p.key, p.rights, message)
		if err == nil {
			const isFresh = false
			before := m.forwardable(p.id, message)
			err = m.take(now, p, message, left)
			m.forward(now, Sender{ID: p.id, Key: p.key}, message, before, isFresh)
		} else if isBound(message) {
			c.refusedBound = true
		}
	}
	m.report(p.id, err)
	if err != nil && isBound(message) {
		c.boundVersion = ""
	}
	if errors.Is(err, engine.ErrFull) {
		c.tally = nil // There may be room at the next call.
	}
}

// take merges an entry from a member, at which its remaining TTL is left.
func (m *Machine) take(now mono.Time, p *member, message []byte, left time.Duration) error {
	if mayBeBound(message) && isBound(message) {
		if p.gone {
			return nil
		}
		p.hasBound = true
		p.boundVersion = "" // The entry may be late, and its tombstone evicted.
	}
	m.defendOverdue(now, message)
	if m.mayRepeat(message) {
		return m.wrote(now, m.content.Reconcile(m.steady(now), p.id, message, left))
	}
	return m.content.Take(m.steady(now), p.id, message, left)
}

// mayRepeat reports whether this member may still write the key of a message.
func (m *Machine) mayRepeat(message []byte) bool {
	return m.phase == Open && (m.own.Keeps() || m.own.Writes(keyOf(message)))
}

// report logs the first refused entry of a peer.
func (m *Machine) report(from zre.ID, err error) {
	if err != nil && !m.warned[from] {
		m.warned[from] = true
		m.note(Note{Level: Warning, Text: "an entry of a shared map was refused, and is missing from this replica", Peer: from, Err: err})
	}
}

// Slot returns the name under which a newer entry from the same writer replaces e. Each key has one
// shared and one bound slot. The names cannot collide, because keys contain no spaces.
func Slot(e *engine.Entry) string {
	if e.Bound {
		return e.Key + " bound"
	}
	return e.Key
}
