package member

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/peerwait"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	hubTimeout         = 8 * time.Second // how long a new member waits for a gossip hub before it begins to search
	interruptedTimeout = 5 * time.Minute // how long it waits for the rest of an interrupted response
	explainDelay       = 5 * time.Second // delay before logging what it is waiting for
	maxExpected        = 4096            // maximum owners of bound entries that it waits for
)

// searchLimits is how long a new member waits for others to appear.
var searchLimits = peerwait.Limits{Base: 2 * time.Second, IfPossible: 6 * time.Second, IfConnecting: peerwait.MaxOvertime}

var errInterrupted = errors.New("a member left before it had sent all entries, and no other member has them")

// opening tracks whether a new member's content is complete.
type opening struct {
	started       bool
	startedAt     mono.Time
	deadline      mono.Time // that of the caller who opens the map, or mono.Never
	searching     mono.Time // when the node became able to discover peers
	searched      bool      // no more members are expected
	mayHaveMissed bool      // the search has timed out while the node was connecting
	trusted       bool      // a complete member has sent all its entries, or the map has opened
	plausible     bool      // the content came from a file, or from a member that reports no state
	interrupted   bool      // a response was interrupted, here or at a member that reported it
	interruptedAt mono.Time
	expected      []zre.ID // owners of bound entries, as listed by a complete member
	explained     bool
}

// Start reports that the member has joined the group. It makes no calls before that. deadline is when the
// caller stops waiting for the map, or mono.Never.
func (m *Machine) Start(now, deadline mono.Time) {
	m.started = true
	m.startedAt = now
	m.deadline = deadline
	m.searching = now
}

// searchedUntil updates the search for members from the node's discovery state.
func (m *Machine) searchedUntil(now mono.Time, v View) {
	if v.DialsHub && now.Sub(m.startedAt) < hubTimeout {
		m.searching = now
	}
	limits := searchLimits.Within(m.deadline.Sub(m.searching))
	answer := peerwait.Decide(now.Sub(m.searching), limits, v.Evidence)
	m.searched = answer != peerwait.Wait && !v.AwaitsBeacons
	m.mayHaveMissed = answer == peerwait.Unknown
}

// tickOpening ends the phase Opening when the content is complete.
func (m *Machine) tickOpening(now mono.Time) {
	if m.phase != Opening || !m.started {
		return
	}
	_, awaitsMember := m.awaited()
	switch {
	case awaitsMember || m.awaitsUnjoined():
	case !m.isPartial():
		if m.mayHaveMissed && !m.trusted {
			m.note(Note{Level: Warning, Text: "a shared map may be incomplete: the node is still connecting to peers"})
		}
		m.trusted = true
		m.enter(Open)
		m.tickOverdue(now, atOpening)
		return
	case now.Sub(m.interruptedAt) >= interruptedTimeout:
		m.err = errInterrupted
		m.enter(Failed)
		return
	}
	if !m.explained && now.Sub(m.startedAt) >= explainDelay {
		m.explained = true
		m.note(Note{Level: Warning, Text: "a shared map is still synchronizing", Err: m.Incomplete()})
	}
}

// Incomplete returns an error that describes what an opening map is waiting for.
func (m *Machine) Incomplete() error {
	if id, ok := m.awaited(); ok {
		return fmt.Errorf("member %s has not sent all its entries", id)
	}
	if m.isPartial() {
		return errInterrupted
	}
	return errors.New("the search for members is still in progress")
}

// isPartial reports whether the content is known to be only part of what a member had.
func (m *Machine) isPartial() bool { return m.interrupted && !m.trusted && !m.plausible }

// awaited returns a member whose response is still needed for opening. Once a complete member has
// responded, only bound entries can be missing, and those do not justify waiting for a stuck member.
func (m *Machine) awaited() (id zre.ID, ok bool) {
	for _, p := range m.order {
		if p.answered {
			continue
		}
		isSyncStuck := p.sync != nil && p.sync.isStuck()
		isStuck := p.failed || isSyncStuck
		isDelayed := isStuck || p.waits
		isNotWorthWaiting := m.trusted && isDelayed
		isExcused := p.listens || !p.maySupply() || isNotWorthWaiting
		if !isExcused {
			return p.id, true
		}
	}
	if i := slices.IndexFunc(m.syncs, (*Call).outlastsMember); i >= 0 && !m.trusted {
		return m.syncs[i].To, true
	}
	return id, false
}

// outlastsMember reports whether a keeper has left in the middle of this response.
func (c *Call) outlastsMember() bool { return c.member.gone && c.member.rights.Keeps() && c.hasBegun() }

// adoptInterruption adopts the deadline of a member whose sync was interrupted. Both then fail at
// the same time, so that restarted members do not keep each other waiting forever.
func (m *Machine) adoptInterruption(now mono.Time, waited time.Duration) {
	if !m.interrupted {
		m.interrupted = true
		m.interruptedAt = now.Add(-min(waited, interruptedTimeout))
	}
}

// awaitsUnjoined reports whether a member that has not joined yet may have entries.
func (m *Machine) awaitsUnjoined() bool {
	isStranger := func(id zre.ID) bool { return id != m.id && m.members[id] == nil }
	return !m.searched && (!m.trusted || slices.ContainsFunc(m.expected, isStranger))
}

// unheard returns members that a new member has yet to hear from. Two are enough to tell every caller
// whether there is one besides itself.
func (m *Machine) unheard() (ids []zre.ID) {
	for _, p := range m.order {
		if m.trusted || len(ids) == 2 {
			break
		}
		if !p.listens && !p.answered && !p.waits && p.maySupply() {
			ids = append(ids, p.id)
		}
	}
	return ids
}

// stateFor returns the state to report to a caller. New members cannot deadlock, because each reports a
// state immediately, and that is all that the others wait for here. unheard is the result of the method
// of that name.
func (m *Machine) stateFor(caller zre.ID, unheard []zre.ID) string {
	if m.trusted {
		return stateComplete
	}
	if slices.ContainsFunc(unheard, func(id zre.ID) bool { return id != caller }) {
		return stateWaiting
	}
	if slices.ContainsFunc(m.syncs, (*Call).outlastsMember) {
		return stateWaiting
	}
	if m.isPartial() {
		return stateInterrupted
	}
	return stateNew
}
