package engine

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

const (
	// maxAhead is how far a stamp may be ahead of the map's time and still be trusted.
	maxAhead = 10 * time.Minute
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
	m.setTime(now)
}

// TrustClocks restricts the map's time to the clocks of these members. The local clock is also used
// while none of them is set. After this call, a received stamp no longer raises the stamps of other
// keys.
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
		if id != m.id && (m.trusted == nil || m.trusted[id]) {
			votes = append(votes, ahead)
		}
	}
	isUnset := func(ahead int64) bool { return now+ahead < firstMillis || now+ahead > lastMillis }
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
	m.dropHighestAhead(now)
}

// isAhead reports whether a stamp is too far in the future. A member whose time is not set trusts every
// stamp.
func (m *Map) isAhead(now int64, stampTime uint64) bool {
	return m.time(now) >= firstMillis && int64(stampTime>>16) > m.time(now)+maxAhead.Milliseconds()
}

// dropHighestAhead keeps the stamps of a wrong clock from spreading to other keys.
func (m *Map) dropHighestAhead(now int64) {
	if m.isAhead(now, m.highest) {
		m.highest = 0
	}
}

// nextStamp returns the stamp for a write that overwrites the entries in over. It is greater than their
// stamps, regardless of the clocks.
func (m *Map) nextStamp(now int64, writer zre.ID, over []*Entry) Stamp {
	m.dropHighestAhead(now)
	next := max(uint64(max(m.time(now), 0))<<16, m.highest+1)
	if m.trusted != nil {
		m.highest = next
	}
	for _, e := range over {
		next = max(next, e.Stamp.Time+1)
	}
	if writer != m.id {
		// Two members that write concurrently on behalf of the same peer must not produce the same
		// stamp.
		next += m.offset
	}
	m.observeStamp(now, next)
	return Stamp{next, writer}
}

// observeStamp ensures that later stamps are greater than this one, unless it is too far ahead or
// may come from an untrusted clock.
func (m *Map) observeStamp(now int64, stampTime uint64) {
	if m.trusted == nil && !m.isAhead(now, stampTime) {
		m.highest = max(m.highest, stampTime)
	}
}
