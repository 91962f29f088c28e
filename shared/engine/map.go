package engine

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/indexheap"
	"github.com/zyremesh/go-zyre/zre"
)

// Map is the content of a shared map at one member. Its methods must not be called at the
// same time. now is the member's clock in milliseconds since 1970.
type Map struct {
	id      zre.ID
	limits  Limits
	items   map[string]*item
	highest uint64           // time and count of the greatest stamp written or taken, unless that is far ahead
	clocks  map[zre.ID]int64 // milliseconds by which each member's clock is ahead of ours
	trusted []zre.ID         // the members whose clocks count; nil: all
	ahead   int64            // the time of the map, in the same measure
	offset  uint64           // added to the stamps that this member makes for others
	owners  map[zre.ID]*owner
	expiry  *indexheap.Heap[Entry]

	count, deleted int
	bytes          int64
	digests        [256]uint64
	uncounted      bool // a shared entry may be missing in digests

	changes output[Change]
	shouts  output[*Entry]
	keep    bool
	stored  []*Entry
}

// item is a key with its shared entry, and with the entries that are bound to members.
type item struct {
	shared *Entry
	bound  []*Entry
}

// owner is a member with bound entries.
type owner struct {
	entries map[string]*Entry
	bytes   int64
}

// Change is what happened to a key. Old and New are nil where there is no value.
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
		offset: uint64(binary.BigEndian.Uint16(sum[:])),
		owners: map[zre.ID]*owner{},
		expiry: newExpiries(),
	}
}

// Changes returns what has changed since the last call.
func (m *Map) Changes() []Change { return m.changes.take() }

// Shouts returns the entries that this member has to tell all others, in order.
func (m *Map) Shouts() []*Entry { return m.shouts.take() }

// Keep makes Stored return what is to be kept on disk.
func (m *Map) Keep() { m.keep = true }

// Stored returns the shared entries that were taken or written since the last call.
func (m *Map) Stored() []*Entry {
	all := m.stored
	m.stored = nil
	return all
}

// Shared returns all shared entries, deleted ones too, in the order of their stamps.
func (m *Map) Shared() []*Entry { return m.entries(func(*Entry) bool { return true }) }

// entries returns the shared entries that which selects, in the order of their stamps.
func (m *Map) entries(which func(*Entry) bool) (all []*Entry) {
	for _, it := range m.items { // in any order
		if it.shared != nil && which(it.shared) {
			all = append(all, it.shared)
		}
	}
	return sortByStamp(all)
}

// sorted returns the entries of an owner, which may be nil, in the order of their stamps.
func (o *owner) sorted() (all []*Entry) {
	if o == nil {
		return nil
	}
	for _, e := range o.entries { // in any order
		all = append(all, e)
	}
	return sortByStamp(all)
}

// sortByStamp sorts entries. It compares copies of their times, because following a million
// pointers again and again takes seconds.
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

// Bytes returns the size of all shared entries.
func (m *Map) Bytes() int64 { return m.bytes }

// Get returns the entry of a key: the greatest of the shared and the bound ones.
func (m *Map) Get(key string) *Entry { return m.items[key].best() }

// Newest returns the greatest stamp of a key, also if that is deleted; zero if there is none.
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

// held returns the entry that e replaces; nil if there is none.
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

// Keys returns the keys that have a value and begin with prefix, sorted.
func (m *Map) Keys(prefix string) []string {
	var keys []string
	for key, it := range m.items { // in any order
		if strings.HasPrefix(key, prefix) && it.best() != nil {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}

func (m *Map) owner(id zre.ID) *owner {
	o := m.owners[id]
	if o == nil {
		o = &owner{entries: map[string]*Entry{}}
		m.owners[id] = o
	}
	return o
}

// notOverruled tells replace that no other member has overwritten a write of this one.
const notOverruled = false

// replace puts e in the place of old, and notes what that changes. Either may be nil.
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
	if after != before {
		m.changes.add(Change{Key: key, Old: before, New: after, Overruled: overruled})
	}
	if e != nil && e.deleted {
		m.forgetDeleted(e)
	}
}

func (m *Map) place(it *item, e *Entry) {
	if e.ends > 0 && !e.deleted {
		m.expiry.Put(e)
	}
	if e.Bound {
		o := m.owner(e.Stamp.Writer)
		o.entries[e.Key] = e
		o.bytes += e.size()
		it.bound = append(it.bound, e)
		return
	}
	it.shared = e
	m.uncounted = true
	m.bytes += e.size()
	if m.keep {
		m.stored = append(m.stored, e)
	}
	if e.deleted {
		m.deleted++
	} else {
		m.count++
	}
}

func (m *Map) release(it *item, e *Entry) {
	m.expiry.Remove(e)
	if e.Bound {
		o := m.owner(e.Stamp.Writer)
		delete(o.entries, e.Key)
		o.bytes -= e.size()
		it.bound = slices.DeleteFunc(it.bound, func(other *Entry) bool { return other == e })
		return
	}
	it.shared = nil
	m.bytes -= e.size()
	if e.deleted {
		m.deleted--
	} else {
		m.count--
	}
	m.digests[e.bucket] ^= e.counted
}

// Exited forgets what was bound to a member, and its clock.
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
