package engine

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// Map is one member's replica of a shared map. It is not safe for concurrent use. In its methods, now
// is the member's clock in Unix milliseconds.
type Map struct {
	id      zre.ID
	limits  Limits
	items   map[string]*item
	clocks  map[zre.ID]int64 // milliseconds by which each member's clock is ahead of ours
	trusted map[zre.ID]bool  // the members whose clocks are trusted; nil means all
	ahead   int64            // milliseconds by which the map's time is ahead of our clock
	hasMet  bool             // another member has reported its clock in this run
	offset  uint16           // added to the stamps of writes on behalf of other peers
	owners  map[zre.ID]*owner
	expiry  *mono.Heap[Entry]

	lastMillis int64  // the time of the last stamp that this member made
	counter    uint64 // how many it has made for that time

	tombstones *mono.Heap[Entry] // the shared ones, oldest first

	count, deleted int
	bytes          int64
	boundBytes     int64 // the size of the bound entries of all owners
	digests        [256]uint64
	uncounted      uncounted

	index     *keyIndex // nil unless the keys are listed repeatedly
	wasListed bool      // since the map was created, or has dropped its index

	changes output[Change]
	shouts  output[*Entry]
	keep    bool
	stored  []*Entry
}

// item holds the shared entry and the bound entries of one key.
type item struct {
	shared *Entry
	bound  []*Entry
}

// owner is a member with bound entries.
type owner struct {
	entries map[string]*Entry
	deleted map[string]*Entry // the tombstones among entries; nil if there are none
	bytes   int64
}

func (o *owner) addDeleted(e *Entry) {
	if o.deleted == nil {
		o.deleted = map[string]*Entry{}
	}
	o.deleted[e.Key] = e
}

func (o *owner) removeDeleted(key string) {
	delete(o.deleted, key)
	if len(o.deleted) == 0 {
		o.deleted = nil // a map that was large stays slow to iterate
	}
}

// Change describes an update of a key. Old or New is nil if the key has no value at that point.
type Change struct {
	Key       string
	Old, New  *Entry
	Overruled bool // Old was ours, and the writer of New had not seen it
}

// NewMap returns an empty map.
func NewMap(id zre.ID, limits Limits) *Map {
	sum := sha256.Sum256(id[:])
	return &Map{
		id:     id,
		limits: limits.withDefaults(),
		items:  map[string]*item{},
		clocks: map[zre.ID]int64{},
		offset: binary.BigEndian.Uint16(sum[:]),
		owners: map[zre.ID]*owner{},
		expiry: newExpiries(),

		tombstones: newTombstones(),
	}
}

// Changes returns what has changed since the last call.
func (m *Map) Changes() []Change { return m.changes.take() }

// Shouts returns the entries that this member must send to all others, in order.
func (m *Map) Shouts() []*Entry { return m.shouts.take() }

// Keep enables persistence: from now on, Stored returns the entries to save.
func (m *Map) Keep() { m.keep = true }

// Stored returns the shared entries that were received or written since the last call.
func (m *Map) Stored() []*Entry {
	all := m.stored
	m.stored = nil
	return all
}

// sorted returns an owner's entries in stamp order. o may be nil.
func (o *owner) sorted() (all []*Entry) {
	if o == nil {
		return nil
	}
	for _, e := range o.entries { // in any order
		all = append(all, e)
	}
	return sortByStamp(all)
}

// sortByStamp sorts entries by stamp. It compares copies of their times, because repeatedly
// dereferencing a million pointers takes seconds.
func sortByStamp(all []*Entry) []*Entry {
	type timed struct {
		time  uint64
		entry *Entry
	}
	order := make([]timed, len(all))
	for i, e := range all {
		order[i] = timed{e.Stamp.Time, e}
	}
	slices.SortFunc(order, func(a, b timed) int {
		if a.time != b.time {
			return cmp.Compare(a.time, b.time)
		}
		return cmp.Or(a.entry.Stamp.Compare(b.entry.Stamp), strings.Compare(a.entry.Key, b.entry.Key))
	})
	for i, t := range order {
		all[i] = t.entry
	}
	return all
}

// Len returns the number of keys, including those that only have a tombstone.
func (m *Map) Len() int { return len(m.items) }

// Bytes returns the size of all shared entries.
func (m *Map) Bytes() int64 { return m.bytes }

// Get returns the newest of a key's shared and bound entries, or nil if the key has no value.
func (m *Map) Get(key string) *Entry { return m.items[key].best() }

// Select returns the newest entry of a key for which include returns true, or nil. It may be a tombstone.
func (m *Map) Select(key string, include func(*Entry) bool) (newest *Entry) {
	for _, e := range m.items[key].all() {
		isNewer := newest == nil || e.Stamp.Compare(newest.Stamp) > 0
		if isNewer && include(e) {
			newest = e
		}
	}
	return newest
}

// Newest returns the greatest stamp of a key, including tombstones, or zero if there is none.
func (m *Map) Newest(key string) (newest Stamp) {
	for _, e := range m.items[key].all() {
		if e.Stamp.Compare(newest) > 0 {
			newest = e.Stamp
		}
	}
	return newest
}

func (it *item) best() *Entry {
	if it == nil {
		return nil
	}
	best := it.shared
	for _, e := range it.bound {
		if best == nil || e.Stamp.Compare(best.Stamp) > 0 {
			best = e
		}
	}
	if best.Deleted() {
		return nil
	}
	return best
}

// all returns the bound entries and the shared one.
func (it *item) all() []*Entry {
	switch {
	case it == nil:
		return nil
	case it.shared == nil:
		return it.bound
	}
	return append(slices.Clip(it.bound), it.shared)
}

// held returns the entry that e would replace, or nil.
func (it *item) held(e *Entry) *Entry {
	switch {
	case it == nil:
		return nil
	case !e.Bound:
		return it.shared
	}
	return it.boundTo(e.Stamp.Writer)
}

func (it *item) boundTo(id zre.ID) *Entry {
	for _, e := range it.bound {
		if e.Stamp.Writer == id {
			return e
		}
	}
	return nil
}

func (m *Map) owner(id zre.ID) *owner {
	o := m.owners[id]
	if o == nil {
		o = &owner{entries: map[string]*Entry{}}
		m.owners[id] = o
	}
	return o
}

// notOverruled tells replace that the change is not a write conflict.
const notOverruled = false

// replace replaces old with e, and records the resulting change. One of them may be nil.
func (m *Map) replace(old, e *Entry, overruled bool) {
	key := cmp.Or(old, e).Key
	it := m.items[key]
	if it == nil {
		it = &item{}
		m.items[key] = it
	}
	before := it.best()
	if old != nil {
		m.release(it, old)
	}
	if e != nil {
		m.place(it, e)
	}
	after := it.best()
	if it.shared == nil && len(it.bound) == 0 {
		delete(m.items, key)
	}
	if (before == nil) != (after == nil) {
		m.noteKey(key)
	}
	if after != before {
		m.changes.add(Change{Key: key, Old: before, New: after, Overruled: overruled})
	}
	if e != nil && e.deleted {
		m.forgetDeleted(e)
	}
}

func (m *Map) place(it *item, e *Entry) {
	if e.expiresAt > 0 && !e.deleted {
		m.expiry.Put(e)
	}
	if e.Bound {
		o := m.owner(e.Stamp.Writer)
		o.entries[e.Key] = e
		if e.deleted {
			o.addDeleted(e)
		}
		o.bytes += e.size()
		m.boundBytes += e.size()
		it.bound = append(it.bound, e)
		return
	}
	it.shared = e
	m.uncounted.add(it, len(m.items))
	m.bytes += e.size()
	if m.keep {
		m.stored = append(m.stored, e)
	}
	if e.deleted {
		m.deleted++
		m.tombstones.Put(e)
	} else {
		m.count++
	}
}

func (m *Map) release(it *item, e *Entry) {
	if !e.deleted {
		m.expiry.Remove(e)
	}
	if e.Bound {
		o := m.owner(e.Stamp.Writer)
		delete(o.entries, e.Key)
		o.removeDeleted(e.Key)
		o.bytes -= e.size()
		m.boundBytes -= e.size()
		it.bound = slices.DeleteFunc(it.bound, func(other *Entry) bool { return other == e })
		return
	}
	it.shared = nil
	m.bytes -= e.size()
	if e.deleted {
		m.deleted--
		m.tombstones.Remove(e)
	} else {
		m.count--
	}
	m.digests[e.bucket] ^= e.counted
}

// Exited removes a member's bound entries and its clock.
func (m *Map) Exited(now int64, id zre.ID) {
	if id == m.id {
		return
	}
	for _, e := range m.owners[id].sorted() {
		m.replace(e, nil, notOverruled)
	}
	delete(m.owners, id)
	delete(m.clocks, id)
	m.setTime(now)
}
