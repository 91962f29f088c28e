package engine

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

// Receive merges an entry that a peer sent in a shout or a sync response. The TTL counts from the
// entry's stamp. A stamp far in the future is rejected unless the peer has reported its clock: a member
// may legitimately hold such entries, and rejecting them would lose writes.
func (m *Map) Receive(now int64, from zre.ID, data []byte) error {
	e, err := parse(data)
	if err != nil {
		return err
	}
	_, isMember := m.clocks[from]
	if !isMember && m.isAhead(now, e.Stamp.Time) {
		return fmt.Errorf("an entry written by %s is %v ahead of the clocks of most members: correct the clock on that host",
			e.Stamp.Writer, describeLead(e.Stamp.Millis()-m.time(now)))
	}
	return m.merge(now, from, e, e.expiresAt-m.time(now))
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

// Take is like Receive for an entry that a member holds, but trusts its stamp. left is the entry's
// remaining TTL at that member, if it has one. If left is negative, it is estimated from the clocks. If
// from is this member itself, the entry came from disk, and the limits do not apply.
func (m *Map) Take(now int64, from zre.ID, data []byte, left time.Duration) error {
	e, err := parse(data)
	if err != nil {
		return err
	}
	return m.mergeHeld(now, from, e, left)
}

func (m *Map) mergeHeld(now int64, from zre.ID, e *Entry, left time.Duration) error {
	if left < 0 {
		return m.merge(now, from, e, m.leftAt(now, from, e))
	}
	return m.merge(now, from, e, left.Milliseconds())
}

// Load merges an entry that was read from disk.
func (m *Map) Load(now int64, data []byte) error {
	e, err := parse(data)
	if err != nil || e.Bound {
		return err
	}
	return m.merge(now, m.id, e, e.expiresAt-m.time(now))
}

// leftAt estimates an entry's remaining TTL at a member, in milliseconds. It errs on the long side.
func (m *Map) leftAt(now int64, member zre.ID, e *Entry) int64 {
	left := e.expiresAt - min(m.time(now), now+m.clocks[member])
	if left < -time.Minute.Milliseconds() {
		return e.ttl() // The member still has the value, so its clock differs from ours.
	}
	return left
}

// merge stores e if it is newer than the entry that it would replace. If e has a TTL, it expires in
// left milliseconds.
func (m *Map) merge(now int64, from zre.ID, e *Entry, left int64) error {
	held := m.items[e.Key].held(e)
	isStored := from == m.id
	switch {
	case e.Bound && e.Stamp.Writer != from:
		return errors.New("an entry is bound to a member other than its sender")
	case e.Stamp.Millis() > lastMillis:
		return errStamp
	case len(e.Value) > m.limits.Value && !isStored:
		return fmt.Errorf("%w: %d bytes exceed this node's limit of %d", ErrTooLarge, len(e.Value), m.limits.Value)
	case held != nil && held.Stamp.Compare(e.Stamp) >= 0:
		return nil
	case !isStored && !m.makeRoom(e, othersLimitFactor):
		return fmt.Errorf("%w: entries from other members would exceed twice this member's limit on entry count or total size: set the same Limits on all members", ErrFull)
	}
	if e.Bound {
		held = m.items[e.Key].held(e) // makeRoom may have forgotten it.
	}
	m.take(now, held, e, left)
	return nil
}

// take replaces held, which may be nil, with the newer entry e.
func (m *Map) take(now int64, held, e *Entry, left int64) {
	if e.expiresAt > 0 {
		e.expireAfter(now, min(left, e.ttl()))
	}
	m.replace(held, e, m.overrulesOwnWrite(held, e))
}

// overrulesOwnWrite reports whether e changes a value that this member wrote, and that e's writer had
// not seen.
func (m *Map) overrulesOwnWrite(held, e *Entry) bool {
	if held == nil || held.Stamp.Writer != m.id || e.Stamp.Writer == m.id {
		return false
	}
	differs := held.deleted != e.deleted || !bytes.Equal(held.Value, e.Value)
	return differs && !slices.Contains(e.seen, held.Stamp)
}
