package engine

import (
	"math"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

const (
	// maxRenewals limits how often one write gets a new stamp, so that two members whose clocks
	// contradict each other stop overruling each other.
	maxRenewals = 8
	// justWritten is the remaining TTL of an entry that arrives in a shout.
	justWritten = time.Duration(math.MaxInt64)
)

// Reconcile is like Take, but if the entry would overrule a later write of this member, it repeats that
// write with a greater stamp. For an entry that was just written, left is the maximum duration. Call
// Shouts afterwards.
func (m *Map) Reconcile(now int64, from zre.ID, data []byte, left time.Duration) error {
	e, err := parse(data)
	if err != nil {
		return err
	}
	it := m.items[e.Key]
	held := it.held(e)
	isNewer := held == nil || held.Stamp.Compare(e.Stamp) < 0
	if it != nil && isNewer {
		defend := func(own *Entry) {
			if own.mayOverrule(e) && m.isLater(now, own, e, from, left == justWritten) {
				m.renew(now, own, e)
			}
		}
		if own := it.boundTo(m.id); !own.Deleted() {
			defend(own)
		}
		if !e.Bound {
			defend(it.shared)
		}
	}
	return m.mergeHeld(now, from, e, left)
}

// mayOverrule reports whether e, which may be nil, can still be renewed, and needs that to win over other.
func (e *Entry) mayOverrule(other *Entry) bool {
	return e != nil && e.renewals > 0 && e.Stamp.Compare(other.Stamp) < 0 && other.Stamp.Millis() < lastMillis
}

// mayHaveSeen reports whether the writer of e knew of other, as far as e shows it.
func (e *Entry) mayHaveSeen(other *Entry) bool {
	covers := func(s Stamp) bool { return s.Writer == other.Stamp.Writer && s.Time >= other.Stamp.Time }
	// The list may omit its own writer, and the oldest stamps. That only matters if the clocks claim the
	// opposite order.
	isCutOff := len(e.seen) == maxSeen && other.Stamp.Compare(e.seen[maxSeen-1]) < 0
	mayBeOmitted := isCutOff || e.Stamp.Writer == other.Stamp.Writer
	isPresumedSeen := mayBeOmitted && other.time > e.time
	return slices.ContainsFunc(e.seen, covers) || isPresumedSeen
}

// isLater reports whether own, a write that this member has performed, was made after e. It consults
// the clock of e's holder only if the clocks of the two writers cannot both be correct.
func (m *Map) isLater(now int64, own, e *Entry, holder zre.ID, isFresh bool) bool {
	switch {
	case own.Stamp.Writer == m.id && e.Stamp.Writer == m.id:
		return true // This member does not know e, so it wrote e before it restarted.
	case e.mayHaveSeen(own):
		return false
	case m.timeOf(now, own) > e.time:
		return true
	}
	hasReached := func(offset int64) bool { return now+offset+clockTolerance.Milliseconds() >= e.time }
	// The clock that dated own counts as if it had never been changed. But now can miss a suspend, so the current
	// clock counts too, unless the device has booted offline, and may have corrected its clock on reconnecting.
	isPast := hasReached(m.timeOf(now, own) - own.writtenAt)
	if !isPast && own.hadMet {
		isPast = hasReached(m.writeOffset(now))
	}
	_, isMember := m.clocks[e.Stamp.Writer]
	// A writer that this member cannot reach shows that it is running by answering a renewal with its own.
	isAnswer := own.renewals < maxRenewals && e.Stamp.Millis() <= own.Stamp.Millis()+1
	isRunning := isMember || isFresh || isAnswer
	if isPast || isRunning || own.hasOtherClock {
		return false
	}
	// e is from the future, and its writer seems to have left. It may be this device, before it restarted with
	// another ID and a clock that is behind.
	offset, isKnown := m.clocks[holder]
	if isKnown && hasReached(offset) {
		return own.writtenAt+offset > e.time
	}
	return e.Stamp.Writer != own.Stamp.Writer // A caller may have written again through another member.
}

// timeOf returns the time of a write that this member has performed. A write keeps the time that it was
// given, because a clock that changes may have been right before. Only a write without a time is dated later.
func (m *Map) timeOf(now int64, own *Entry) int64 {
	if isSet(own.time) || own.hasOtherClock {
		return own.time
	}
	return own.writtenAt + m.writeOffset(now)
}

// renew stores a copy of own whose stamp is greater than that of over. The copy does not list
// over as seen, so that its writer learns that it was overruled.
func (m *Map) renew(now int64, own, over *Entry) {
	u := update{writer: own.Stamp.Writer, key: own.Key, value: own.Value, deleted: own.deleted, bound: own.Bound}
	u.time = max(m.timeOf(now, own), 0)
	u.mapTime = m.time(own.writtenAt)
	ends, hasTTL := own.Ends()
	if hasTTL {
		u.ttl = time.Duration(max(ends-now, 1)) * time.Millisecond
	}
	u.proxied = u.writer != m.id
	e := newEntry(u, m.nextStamp(u.time, u.writer, []*Entry{over}), []*Entry{own})
	e.writtenAt = own.writtenAt
	e.hasOtherClock = own.hasOtherClock
	e.hadMet = own.hadMet
	e.renewals = own.renewals - 1
	if hasTTL {
		e.expireAfter(now, e.ttl())
	}
	m.replace(m.items[e.Key].held(e), e, notOverruled)
	m.shouts.add(e)
}
