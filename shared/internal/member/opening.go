package member

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	aloneTime   = 2 * time.Second // a newcomer waits for members to appear
	meetingTime = 8 * time.Second // the same while the node is connecting with peers
	cutTime     = 5 * time.Minute // a newcomer waits for the rest of an answer that broke off
	explainTime = 5 * time.Second // after which the log says what a newcomer waits for
	maxExpected = 4096            // owners of bound entries that a newcomer waits to meet
)

var errCut = errors.New("a member left before it had sent all entries, and no other member has them")

// opening is what a newcomer knows about the completeness of its content.
type opening struct {
	started   bool
	startedAt mono.Time
	searching mono.Time // since when the node can hear of peers
	searched  bool      // no more members are to be expected
	trusted   bool      // a complete member has sent all its entries, or the map has opened
	plausible bool      // the content came from a file, or from a member that tells no state
	cut       bool      // an answer broke off, here or at a member that has said so
	cutAt     mono.Time
	expected  []zre.ID // owners of bound entries that a complete member has named
	explained bool
}

// Start notes that the member has joined the group. It asks nobody before.
func (m *Machine) Start(now mono.Time) {
	m.started = true
	m.startedAt = now
	m.searching = now
}

// searchedUntil notes what the node's discovery is doing.
func (m *Machine) searchedUntil(now mono.Time, v View) {
	if v.DialsHub && now.Sub(m.startedAt) < meetingTime {
		m.searching = now
	}
	wait := aloneTime
	if v.Meeting {
		wait = meetingTime
	}
	m.searched = now.Sub(m.searching) >= wait
}

// tickOpening ends the phase Opening when the content is complete.
func (m *Machine) tickOpening(now mono.Time) {
	if m.phase != Opening || !m.started {
		return
	}
	_, awaitsMember := m.awaited()
	switch {
	case awaitsMember || m.awaitsStranger():
	case !m.isPartial():
		m.trusted = true
		m.enter(Open)
		m.tickOverdue(now, atOpening)
		return
	case now.Sub(m.cutAt) >= cutTime:
		m.err = errCut
		m.enter(Failed)
		return
	}
	if !m.explained && now.Sub(m.startedAt) >= explainTime {
		m.explained = true
		m.note(Note{Level: Warning, Text: "a shared map is not complete yet", Err: m.Incomplete()})
	}
}

// Incomplete says what a map in the phase Opening waits for.
func (m *Machine) Incomplete() error {
	if id, ok := m.awaited(); ok {
		return fmt.Errorf("member %s has not sent all its entries", id)
	}
	if m.isPartial() {
		return errCut
	}
	return errors.New("the search for members has not ended")
}

// isPartial reports whether the content is known to be a part of what a member had.
func (m *Machine) isPartial() bool { return m.cut && !m.trusted && !m.plausible }

// awaited returns a member whose answer a newcomer needs. Once a complete member has answered,
// only bound entries can be missing, and these are not worth waiting for a stuck member.
func (m *Machine) awaited() (id zre.ID, ok bool) {
	for _, p := range m.order {
		isStuck := p.failed || p.sync != nil && p.sync.isStuck()
		isExcused := p.listens || !p.gives() || m.trusted && (isStuck || p.waits)
		if !p.answered && !isExcused {
			return p.id, true
		}
	}
	if i := slices.IndexFunc(m.syncs, (*Call).outlastsMember); i >= 0 && !m.trusted {
		return m.syncs[i].To, true
	}
	return id, false
}

// outlastsMember reports whether a keeper has left in the middle of this answer.
func (c *Call) outlastsMember() bool { return c.member.gone && c.member.rights.Keeps() && c.hasBegun() }

// heardOfCut takes over the wait of a member that was cut off. Both fail at the same time, so that
// members that are restarted do not keep each other waiting forever.
func (m *Machine) heardOfCut(now mono.Time, waited time.Duration) {
	if !m.cut {
		m.cut = true
		m.cutAt = now.Add(-min(waited, cutTime))
	}
}

// awaitsStranger reports whether a member that has not joined yet may have entries.
func (m *Machine) awaitsStranger() bool {
	isStranger := func(id zre.ID) bool { return id != m.id && m.members[id] == nil }
	return !m.searched && (!m.trusted || slices.ContainsFunc(m.expected, isStranger))
}

// stateFor returns the state to tell a caller. Newcomers cannot wait for each other in a circle,
// because each tells a state at once, and that is all that the others wait for here.
func (m *Machine) stateFor(caller zre.ID) string {
	if m.trusted {
		return stateComplete
	}
	for _, p := range m.order {
		if p.id != caller && p.gives() && !p.listens && !p.answered && !p.waits {
			return stateWaiting
		}
	}
	if slices.ContainsFunc(m.syncs, (*Call).outlastsMember) {
		return stateWaiting
	}
	if m.isPartial() {
		return stateCut
	}
	return stateNew
}
