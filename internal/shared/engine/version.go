package engine

import "time"

// Version describes the write that produced a value.
type Version struct {
	Stamp uint64 // Stamp.Time
	TTL   time.Duration
	Bound bool
}

// Version returns the version of an entry, or zero for nil.
func (e *Entry) Version() Version {
	if e == nil {
		return Version{}
	}
	v := Version{Stamp: e.Stamp.Time, Bound: e.Bound}
	if e.expiresAt > 0 {
		// expiresAt is on the local clock by now, so only the message still has the TTL.
		if written, err := parse(e.message[:len(e.message)-len(e.Value)]); err == nil {
			v.TTL = time.Duration(written.ttl()) * time.Millisecond
		}
	}
	return v
}

// HasExpired reports whether the TTL of a version has ended, counted from its stamp.
func (m *Map) HasExpired(now int64, v Version) bool {
	return v.TTL > 0 && m.time(now) >= Stamp{Time: v.Stamp}.Millis()+v.TTL.Milliseconds()
}

// MayHaveEvicted reports whether a tombstone for a version would have been evicted by now. Eviction leaves the
// newest tombstones, up to the limit, and a few of those disappear when their keys are written again.
func (m *Map) MayHaveEvicted(v Version) bool {
	oldest := m.tombstones.First()
	isNearLimit := m.deleted >= m.limits.Deleted-m.limits.Deleted/10
	return isNearLimit && oldest != nil && v.Stamp < oldest.Stamp.Time
}
