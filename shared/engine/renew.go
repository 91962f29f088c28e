package engine

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

const (
	// maxRenewals limits how often one write gets a new stamp, so that two members whose clocks
	// contradict each other stop overruling each other.
	maxRenewals = 8
	// clockTolerance is how far a stamp may be ahead of a clock, and still be dated by it.
	clockTolerance = 10 * time.Second
)

// Reconcile is like Take for an entry in a sync response. If the entry would overrule a write of this
// member that was made later, but with a clock that was behind, it repeats that write with a greater
// stamp. Call Shouts afterwards.
func (m *Map) Reconcile(now int64, from zre.ID, data []byte, left time.Duration) error {
	e, err := parse(data)
	if err != nil {
		return err
	}
	if it := m.items[e.Key]; it != nil && e.Stamp.Millis() < lastMillis {
		if own := it.boundTo(m.id); !own.Deleted() && m.isLater(now, own, from, e) {
			m.renew(now, own, e)
		}
		if !e.Bound && m.isLater(now, it.shared, from, e) {
			m.renew(now, it.shared, e)
		}
	}
	return m.mergeHeld(now, from, e, left)
}

// isLater reports whether this member gave own a smaller stamp than that of e, although own
// was written after e. own may be nil.
func (m *Map) isLater(now int64, own *Entry, holder zre.ID, e *Entry) bool {
	if own == nil || own.renewals == 0 || own.Stamp.Compare(e.Stamp) >= 0 {
		return false
	}
	mayHaveSeen := len(e.seen) == maxSeen || slices.Contains(e.seen, own.Stamp)
	_, isMember := m.clocks[e.Stamp.Writer]
	isPresent := isMember && e.Stamp.Writer != m.id
	// Current members share the map's time, so one wrong clock must not reorder their writes.
	if mayHaveSeen || (isPresent && own.hadTime) {
		return false
	}
	if ahead, ok := m.clockFor(now, holder, e.Stamp); ok {
		return own.writtenAt+ahead > e.Stamp.Millis()
	}
	// No clock has reached the stamp, so the clocks have gone back, as in a power cut. A writer that
	// has left probably wrote before that. A caller may have written again through another member.
	isSameCaller := e.Stamp.Writer == own.Stamp.Writer && e.Stamp.Writer != m.id
	return !isPresent && !isSameCaller
}

// clockFor returns the offset of the clock that tells the age of a stamp: the holder's if it has
// reached the stamp, and otherwise the earliest trusted one that has.
func (m *Map) clockFor(now int64, holder zre.ID, s Stamp) (ahead int64, ok bool) {
	least := s.Millis() - now - clockTolerance.Milliseconds()
	if offset, isKnown := m.clocks[holder]; isKnown && offset >= least {
		return offset, true
	}
	ahead = m.clocks[m.id]
	ok = ahead >= least
	for id, offset := range m.clocks { // in any order
		isTrusted := m.trusted == nil || m.trusted[id]
		if isTrusted && offset >= least && (!ok || offset < ahead) {
			ahead = offset
			ok = true
		}
	}
	return ahead, ok
}

// renew replaces own with a copy whose stamp is greater than that of over. The copy does not list
// over as seen, so that its writer learns that it was overruled.
func (m *Map) renew(now int64, own, over *Entry) {
	u := update{writer: own.Stamp.Writer, key: own.Key, value: own.Value, deleted: own.deleted, bound: own.Bound}
	ends, hasTTL := own.Ends()
	if hasTTL {
		u.ttl = time.Duration(max(ends-now, 1)) * time.Millisecond
	}
	stamp := Stamp{Time: max(over.Stamp.Time+1, uint64(max(m.time(own.writtenAt), 0))<<16), Writer: u.writer}
	if u.writer != m.id {
		stamp.Time += m.offset // as in nextStamp
	}
	e := newEntry(u, stamp, []*Entry{own})
	e.writtenAt = own.writtenAt
	e.hadTime = own.hadTime
	e.renewals = own.renewals - 1
	if hasTTL {
		e.expireAfter(now, e.ttl())
	}
	m.observeStamp(now, stamp.Time)
	m.replace(own, e, notOverruled)
	m.shouts.add(e)
}
