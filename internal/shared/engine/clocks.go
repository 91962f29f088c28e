package engine

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

const (
	// maxAhead is how far a stamp may be ahead of the map's time and still be trusted.
	maxAhead = 10 * time.Minute
	// clockTolerance is how far two clocks may differ, and both count as correct.
	clockTolerance = 10 * time.Second
	// A clock before the year 1990 has never been set. One after the year 6429 leaves too little
	// headroom in a stamp.
	firstMillis = 631_152_000_000
	lastMillis  = 1<<47 - 1
)

// time returns the map's time, which is the median of the members' clocks.
func (m *Map) time(now int64) int64 { return now + m.ahead }

// Clock records a reading of a member's clock. If now comes from a monotonic clock, which keeps TTLs
// exact when the wall clock jumps, also pass the local wall clock here with this member's own ID.
func (m *Map) Clock(now int64, member zre.ID, says int64) {
	m.clocks[member] = says - now
	m.hasMet = m.hasMet || member != m.id
	m.setTime(now)
}

// TrustClocks restricts the map's time to the clocks of these members. The local clock is also used
// while none of them is set.
func (m *Map) TrustClocks(now int64, members []zre.ID) {
	m.trusted = make(map[zre.ID]bool, len(members))
	for _, id := range members {
		m.trusted[id] = true
	}
	m.setTime(now)
}

// votes returns the offsets of the clocks that are trusted and set.
func (m *Map) votes(now int64) (votes []int64) {
	for id, ahead := range m.clocks { // in any order
		isTrusted := m.trusted == nil || m.trusted[id]
		if id != m.id && isTrusted {
			votes = append(votes, ahead)
		}
	}
	isUnset := func(ahead int64) bool { return !isSet(now + ahead) }
	votes = slices.DeleteFunc(votes, isUnset)
	ownCounts := len(votes) == 0 || m.trusted == nil || m.trusted[m.id]
	if own := m.clocks[m.id]; ownCounts && !isUnset(own) {
		votes = append(votes, own)
	}
	return votes
}

// setTime sets the map's time to the median of the usable clocks. With an even number of them, it picks
// the time between the middle two that is closest to the local clock. Without any, it keeps the current
// offset.
func (m *Map) setTime(now int64) {
	own := m.clocks[m.id]
	votes := m.votes(now)
	if len(votes) == 0 {
		return
	}
	slices.Sort(votes)
	m.ahead = min(max(own, votes[(len(votes)-1)/2]), votes[len(votes)/2])
}

// isAhead reports whether a stamp is too far in the future. A member whose time is not set trusts every
// stamp.
func (m *Map) isAhead(now int64, stampTime uint64) bool {
	return m.time(now) >= firstMillis && int64(stampTime>>16) > m.time(now)+maxAhead.Milliseconds()
}

// isSet reports whether a reading of a clock is plausible.
func isSet(clock int64) bool { return clock >= firstMillis && clock <= lastMillis }

// clocksAgree reports whether two readings are within clockTolerance.
func clocksAgree(a, b int64) bool { return max(a-b, b-a) <= clockTolerance.Milliseconds() }

// writeOffset returns the offset of the clock that dates this member's writes: its own, or the map's
// time if its own is not set. Other clocks must not count, because even most of them can be wrong.
func (m *Map) writeOffset(now int64) int64 {
	if own := m.clocks[m.id]; isSet(now + own) {
		return own
	}
	return m.ahead
}

// writeTime returns the time of a write that this member makes now.
func (m *Map) writeTime(now int64) int64 { return max(now+m.writeOffset(now), 0) }

// nextStamp returns the stamp for a write at the given time that overwrites the entries in over. It is
// greater than their stamps, regardless of the clocks. The stamps of other keys do not raise it.
func (m *Map) nextStamp(millis int64, writer zre.ID, over []*Entry) Stamp {
	if millis != m.lastMillis {
		m.lastMillis = millis
		m.counter = 0
	}
	next := uint64(millis)<<16 + m.counter
	m.counter++
	for _, e := range over {
		next = max(next, e.Stamp.Time+1)
	}
	if writer != m.id {
		// Two writes on behalf of the same peer must not get the same stamp, even from different members.
		m.offset++
		next += uint64(m.offset)
	}
	return Stamp{next, writer}
}
