package engine

import (
	"cmp"
	"errors"
)

// Limits bound a map. Zero fields mean the defaults named here.
type Limits struct {
	Entries    int   // entries of the map; default 1 000 000
	Bytes      int64 // bytes of these entries; default 256 MiB
	Value      int   // bytes of one value; default 1 MiB
	Deleted    int   // deleted entries that are remembered; default 100 000
	Bound      int   // bound entries of one member; default 10 000
	BoundBytes int64 // bytes of these entries; default 16 MiB
}

func (l Limits) withDefaults() Limits {
	return Limits{
		Entries:    cmp.Or(l.Entries, 1_000_000),
		Bytes:      cmp.Or(l.Bytes, 256<<20),
		Value:      cmp.Or(l.Value, 1<<20),
		Deleted:    cmp.Or(l.Deleted, 100_000),
		Bound:      cmp.Or(l.Bound, 10_000),
		BoundBytes: cmp.Or(l.BoundBytes, 16<<20),
	}
}

// Errors of writes.
var (
	ErrFull     = errors.New("the shared map is full")
	ErrTooLarge = errors.New("the value is too large for a shared map")
)

// A member writes up to its limits, and takes entries of others up to twice as much.
const (
	ownRoom    = 1
	othersRoom = 2
)

// makeRoom reports whether the map can take e within its limits, multiplied by times. Deleted
// bound entries give way to a new one.
func (m *Map) makeRoom(e *Entry, times int) bool {
	if e.deleted || m.fits(e, times) {
		return true
	}
	if e.Bound {
		m.forgetDeletedBound(m.owner(e.Stamp.Writer))
	}
	return m.fits(e, times)
}

// fits reports whether the map is within its limits, multiplied by times, after taking e.
func (m *Map) fits(e *Entry, times int) bool {
	freeEntries := times*m.limits.Entries - m.count
	freeBytes := int64(times)*m.limits.Bytes - m.bytes
	if e.Bound {
		o := m.owner(e.Stamp.Writer)
		freeEntries = times*m.limits.Bound - len(o.entries)
		freeBytes = int64(times)*m.limits.BoundBytes - o.bytes
	}
	if freeEntries > 0 && e.size() <= freeBytes {
		return true
	}
	if held := m.items[e.Key].held(e); held != nil {
		freeBytes += held.size()
		if e.Bound || !held.deleted {
			freeEntries++
		}
	}
	return freeEntries > 0 && e.size() <= freeBytes
}

// forgetDeleted forgets the oldest deleted entries of the kind of e once there are too many.
// The newest shared ones stay, up to the limit.
func (m *Map) forgetDeleted(e *Entry) {
	if e.Bound {
		if o := m.owner(e.Stamp.Writer); len(o.entries) >= m.limits.Bound {
			m.forgetDeletedBound(o)
		}
		return
	}
	// A tenth more are tolerated, so that the search is rare.
	if m.deleted <= m.limits.Deleted+m.limits.Deleted/10 {
		return
	}
	all := m.entries((*Entry).Deleted)
	for _, old := range all[:len(all)-max(m.limits.Deleted, 0)] {
		m.replace(old, nil, notOverruled)
	}
}

func (m *Map) forgetDeletedBound(o *owner) {
	var all []*Entry
	for _, e := range o.entries { // in any order
		if e.deleted {
			all = append(all, e)
		}
	}
	for _, old := range sortByStamp(all) {
		m.replace(old, nil, notOverruled)
	}
}
