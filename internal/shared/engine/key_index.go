package engine

import (
	"slices"
	"sort"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/order"
)

const (
	// runKeys is the usual length of a run of a keyIndex.
	runKeys = 256
	// sortVisits is the cost of sorting a key or of finding its place, in visits of a key.
	sortVisits = 8
)

// A keyIndex contains the keys that have a value, sorted, so that the cost of a listing follows its result.
// A write only appends to changed, and the next listing does the rest.
type keyIndex struct {
	runs    [][]string // none is empty; only a listing uses them
	changed []string   // keys that have gained or lost their value since
}

// noteKey records that a key has gained or lost its value. It drops an index that has fallen far behind.
func (m *Map) noteKey(key string) {
	switch x := m.index; {
	case x == nil:
	case len(x.changed) < runKeys+len(m.items)/2:
		x.changed = append(x.changed, key)
	default:
		m.index = nil
		m.wasListed = false
	}
}

// updatedIndex returns an index that contains every change before the call, and its cost in visits.
func (m *Map) updatedIndex(pause Pause) (x *keyIndex, visited int) {
	x = m.index
	if x == nil {
		x = &keyIndex{}
		m.index = x // first, because the scan may miss the keys that change while it runs
		keys := m.scanKeys("", pause)
		pause(func() {
			for run := range slices.Chunk(keys, runKeys) {
				x.runs = append(x.runs, slices.Clone(run)) // A shared array would keep removed keys alive.
			}
		})
		visited = len(m.items) + sortVisits*len(keys)
	}
	changed := x.changed
	x.changed = nil
	for i, key := range changed {
		x.set(key, m.Get(key) != nil)
		if (i+1)%(sliceItems/sortVisits) == 0 {
			pause(func() {})
		}
	}
	return x, visited + sortVisits*len(changed)
}

// find returns the place of the first key that is not less than key, or else the end of the last run. There must be a run.
func (x *keyIndex) find(key string) (run, i int, found bool) {
	run = sort.Search(len(x.runs)-1, func(r int) bool { return x.runs[r][len(x.runs[r])-1] >= key })
	i, found = slices.BinarySearch(x.runs[run], key)
	return run, i, found
}

// set adds or removes a key.
func (x *keyIndex) set(key string, hasValue bool) {
	if len(x.runs) == 0 {
		if hasValue {
			x.runs = [][]string{{key}}
		}
		return
	}
	r, i, found := x.find(key)
	switch {
	case found == hasValue:
	case hasValue:
		x.setRun(r, order.Insert(x.runs[r], i, key))
	default:
		x.setRun(r, slices.Delete(x.runs[r], i, i+1))
	}
}

// setRun replaces a run. It splits a long one, and frees the memory of one that has shrunk.
func (x *keyIndex) setRun(r int, keys []string) {
	switch {
	case len(keys) == 0:
		x.runs = slices.Delete(x.runs, r, r+1)
	case len(keys) >= 2*runKeys:
		x.runs[r] = slices.Clone(keys[:runKeys])
		x.runs = order.Insert(x.runs, r+1, slices.Clone(keys[runKeys:]))
	case len(keys) < cap(keys)/4:
		x.runs[r] = slices.Clone(keys)
	default:
		x.runs[r] = keys
	}
}

// list returns the keys that begin with prefix.
func (x *keyIndex) list(prefix string, pause Pause) (keys []string) {
	if len(x.runs) == 0 {
		return nil
	}
	first, i, _ := x.find(prefix)
	for _, run := range x.runs[first:] {
		for _, key := range run[i:] {
			if !strings.HasPrefix(key, prefix) {
				return keys
			}
			keys = append(keys, key)
			if len(keys)%sliceItems == 0 {
				pause(func() {})
			}
		}
		i = 0
	}
	return keys
}
