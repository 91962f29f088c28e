package engine

import (
	"cmp"
	"errors"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// Limits restrict the size of a map. A zero field selects its default.
type Limits struct {
	Entries    int   // number of entries; default 1 000 000
	Bytes      int64 // total size of the entries; default 256 MiB
	Value      int   // size of one value in bytes; default 1 MiB
	Deleted    int   // number of tombstones (remembered deletions); default 100 000
	Bound      int   // number of bound entries per member; default 10 000
	BoundBytes int64 // total size of one member's bound entries; default 16 MiB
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

// Errors returned by writes.
var (
	ErrFull     = errors.New("the shared map is full")
	ErrTooLarge = errors.New("the value is too large for a shared map")
)

// A member's own writes may fill the map up to its limits. Entries from other members are accepted up
// to twice the limits.
const (
	ownLimitFactor    = 1
	othersLimitFactor = 2
)

// allBoundBytes limits the bound entries of all members together, because one writer can run any
// number of nodes. It is 512 MiB by default.
func (l Limits) allBoundBytes() int64 {
	const fullMembers = 16
	return othersLimitFactor * max(l.Bytes, fullMembers*l.BoundBytes)
}

// makeRoom reports whether e fits within the limits multiplied by times. It evicts bound tombstones to
// make room for a bound entry.
func (m *Map) makeRoom(e *Entry, times int) bool {
	if e.deleted || m.fits(e, times) {
		return true
	}
	if e.Bound {
		m.forgetDeletedBound(m.owner(e.Stamp.Writer))
	}
	return m.fits(e, times)
}

// fits reports whether the map stays within its limits multiplied by times if e is added.
func (m *Map) fits(e *Entry, times int) bool {
	freeEntries := times*m.limits.Entries - m.count
	freeBytes := int64(times)*m.limits.Bytes - m.bytes
	if e.Bound {
		o := m.owner(e.Stamp.Writer)
		freeEntries = times*m.limits.Bound - len(o.entries)
		freeBytes = int64(times)*m.limits.BoundBytes - o.bytes
	}
	if e.Bound && e.Stamp.Writer != m.id {
		freeBytes = min(freeBytes, m.limits.allBoundBytes()-m.boundBytes)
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

// newTombstones returns a heap of entries in the order of sortByStamp.
func newTombstones() *mono.Heap[Entry] {
	older := func(a, b *Entry) bool { return cmp.Or(a.Stamp.Compare(b.Stamp), strings.Compare(a.Key, b.Key)) < 0 }
	return mono.NewHeap(older, func(e *Entry) *mono.HeapPlace { return &e.place })
}

// forgetDeleted evicts tombstones of the same kind as e (bound or shared) once there are too many. It
// keeps the newest shared ones, up to the limit.
func (m *Map) forgetDeleted(e *Entry) {
	if e.Bound {
		if o := m.owner(e.Stamp.Writer); len(o.entries) >= m.limits.Bound {
			m.forgetDeletedBound(o)
		}
		return
	}
	// All members tolerate 10% more, and then evict down to the limit, so that their digests match.
	if m.deleted <= m.limits.Deleted+m.limits.Deleted/10 {
		return
	}
	for m.deleted > max(m.limits.Deleted, 0) {
		m.replace(m.tombstones.First(), nil, notOverruled)
	}
}

func (m *Map) forgetDeletedBound(o *owner) {
	var all []*Entry
	for _, e := range o.deleted { // in any order
		all = append(all, e)
	}
	for _, old := range sortByStamp(all) {
		m.replace(old, nil, notOverruled)
	}
}
