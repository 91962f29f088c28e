package engine

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
)

// sliceItems is how many keys a listing visits before it lets others use the Map.
const sliceItems = 4096

// A Pause runs work, which does not touch the Map, and lets others use the Map meanwhile. A listing calls it
// between slices, and for sorting. Its result includes everything that has not changed since it began.
type Pause = func(work func())

func neverPause(work func()) { work() }

// visit calls f for each key, in slices. A key that is added or removed meanwhile may be skipped, and one
// that is removed and added again may be passed twice.
func (m *Map) visit(pause Pause, f func(key string, it *item)) {
	visited := 0
	for key, it := range m.items { // in any order
		f(key, it)
		visited++
		if visited%sliceItems == 0 {
			pause(func() {})
		}
	}
}

// Shared returns all shared entries, including tombstones, in stamp order.
func (m *Map) Shared() []*Entry { return m.entries(neverPause, everyEntry) }

func everyEntry(*Entry) bool { return true }

// entries returns the shared entries for which the predicate is true, in stamp order.
func (m *Map) entries(pause Pause, which func(*Entry) bool) (all []*Entry) {
	m.visit(pause, func(_ string, it *item) {
		if it.shared != nil && which(it.shared) {
			all = append(all, it.shared)
		}
	})
	pause(func() { sortByStamp(all) })
	return all
}

// Keys returns the keys that have a value and begin with prefix, sorted.
func (m *Map) Keys(prefix string) []string {
	keys, _ := m.ListKeys(prefix, neverPause)
	return keys
}

// ListKeys is like Keys, but works in slices. It also returns its cost, in visits of a key. Its pause must
// not list keys.
func (m *Map) ListKeys(prefix string, pause Pause) (keys []string, visited int) {
	if !m.wasListed { // A map that is rarely listed pays neither for sorting all keys nor for their memory.
		m.wasListed = true
		keys = m.scanKeys(prefix, pause)
		return keys, len(m.items)
	}
	index, visited := m.updatedIndex(pause)
	return index.list(prefix, pause), visited
}

// scanKeys is ListKeys without an index.
func (m *Map) scanKeys(prefix string, pause Pause) (keys []string) {
	m.visit(pause, func(key string, it *item) {
		if strings.HasPrefix(key, prefix) && it.best() != nil {
			keys = append(keys, key)
		}
	})
	pause(func() {
		slices.Sort(keys)
		keys = slices.Compact(keys)
	})
	return keys
}

// ListDiffering returns the response to a sync request: the entries bound to this member, and then the entries of the
// buckets whose digests differ, each in stamp order. It works in slices, and also returns how many keys it has visited.
func (m *Map) ListDiffering(request []byte, pause Pause) (entries []*Entry, visited int, err error) {
	if len(request) != 0 && len(request) != digestSize {
		return nil, 0, fmt.Errorf("malformed request: expected 0 or %d bytes", digestSize)
	}
	own := m.owners[m.id].sorted()
	which := everyEntry
	if len(request) != 0 {
		if bytes.Equal(request, m.Digests()) {
			return own, 0, nil
		}
		digests := m.digests
		which = func(e *Entry) bool {
			hasNoBucket := e.counted == 0 // it has arrived during a pause
			return hasNoBucket || binary.BigEndian.Uint64(request[8*int(e.bucket):]) != digests[e.bucket]
		}
	}
	return append(own, m.entries(pause, which)...), len(m.items), nil
}
