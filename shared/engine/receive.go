package engine

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

// Receive takes an entry that came from a peer, by a shout or in an answer of sync. Its stamp
// says when its TTL began. A stamp that is far ahead is refused unless the peer has told its
// clock: a member may hold such entries, and refusing them would lose writes.
func (m *Map) Receive(now int64, from zre.ID, data []byte) error {
	e, err := parse(data)
	if err != nil {
		return err
	}
	_, isMember := m.clocks[from]
	if !isMember && m.isAhead(now, e.Stamp.Time) {
		return fmt.Errorf("an entry written by %s is %v ahead of the clocks of most members: set the clock of that computer",
			e.Stamp.Writer, describeLead(e.Stamp.Millis()-m.time(now)))
	}
	return m.merge(now, from, e, e.ends-m.time(now))
}

// describeLead formats how far a stamp is ahead. A time.Duration overflows at 292 years, and stamps
// reach much further.
func describeLead(millis int64) string {
	const year = 365 * 24 * time.Hour
	if years := millis / year.Milliseconds(); years >= 100 {
		return fmt.Sprintf("%d years", years)
	}
	return (time.Duration(millis) * time.Millisecond).Round(time.Second).String()
}

// Take is like Receive for an entry that a member holds, and believes its stamp. left is how
// long the entry lasts there, if it has a TTL. If left is negative, the clocks decide. An entry
// from this member itself was kept on disk, and is taken beyond the limits.
func (m *Map) Take(now int64, from zre.ID, data []byte, left time.Duration) error {
	e, err := parse(data)
	if err != nil {
		return err
	}
	if left < 0 {
		return m.merge(now, from, e, m.leftAt(now, from, e))
	}
	return m.merge(now, from, e, left.Milliseconds())
}

// Load takes an entry that was kept on disk.
func (m *Map) Load(now int64, data []byte) error {
	e, err := parse(data)
	if err != nil || e.Bound {
		return err
	}
	return m.merge(now, m.id, e, e.ends-m.time(now))
}

// leftAt estimates for how many milliseconds a member keeps an entry. It errs on the long side.
func (m *Map) leftAt(now int64, member zre.ID, e *Entry) int64 {
	left := e.ends - min(m.time(now), now+m.clocks[member])
	if left < -time.Minute.Milliseconds() {
		return e.ttl() // The member still has the value, so its clock differs from ours.
	}
	return left
}

// merge takes an entry if it is the greatest of its kind. One with a TTL ends in left milliseconds.
func (m *Map) merge(now int64, from zre.ID, e *Entry, left int64) error {
	held := m.items[e.Key].held(e)
	isStored := from == m.id
	switch {
	case e.Bound && e.Stamp.Writer != from:
		return errors.New("an entry is bound to another member than the one that sent it")
	case e.Stamp.Millis() > lastMillis:
		return errStamp
	case len(e.Value) > m.limits.Value && !isStored:
		return fmt.Errorf("%w: %d bytes, and at most %d are accepted here", ErrTooLarge, len(e.Value), m.limits.Value)
	case held != nil && held.Stamp.Compare(e.Stamp) >= 0:
		return nil
	case !isStored && !m.makeRoom(e, othersRoom):
		return fmt.Errorf("%w: it has twice as much as Limits allow here: set the same Limits at all members", ErrFull)
	}
	if e.Bound {
		held = m.items[e.Key].held(e) // makeRoom may have forgotten it.
	}
	m.take(now, held, e, left)
	return nil
}

// take replaces the entry held, which may be nil, by a greater one.
func (m *Map) take(now int64, held, e *Entry, left int64) {
	m.saw(now, e.Stamp.Time)
	if e.ends > 0 {
		e.endAfter(now, min(left, e.ttl()))
	}
	m.replace(held, e, m.overrulesOwnWrite(held, e))
}

// overrulesOwnWrite reports whether e changes what this member wrote, without having seen it.
func (m *Map) overrulesOwnWrite(held, e *Entry) bool {
	if held == nil || held.Stamp.Writer != m.id || e.Stamp.Writer == m.id {
		return false
	}
	differs := held.deleted != e.deleted || !bytes.Equal(held.Value, e.Value)
	return differs && !slices.Contains(e.seen, held.Stamp)
}
