package mapcmd

import "sync"

// views has what each of the members that a follower follows reads.
type views struct {
	mu      sync.Mutex // also guards the follower
	entries []map[string]record
	ready   map[int]bool
}

func newViews(members int) *views {
	v := &views{entries: make([]map[string]record, members), ready: map[int]bool{}}
	for i := range v.entries {
		v.entries[i] = map[string]record{}
	}
	return v
}

// isReady reports whether all members have told their existing keys.
func (v *views) isReady() bool { return len(v.ready) == len(v.entries) }

// collect notes a record of the member with that index.
func (v *views) collect(from int, rec record) {
	switch {
	case rec.ready:
		v.ready[from] = true
	case rec.deleted:
		delete(v.entries[from], rec.key)
	default:
		v.entries[from][rec.key] = rec
	}
}

// take returns the greatest entry of each key. A single view is not needed afterwards.
func (v *views) take() map[string]record {
	all := map[string]record{}
	for _, entries := range v.entries {
		addGreater(all, entries)
	}
	if len(v.entries) == 1 {
		v.entries[0] = nil
	}
	return all
}

// change notes a record that follows take, and returns what its key has then.
func (v *views) change(from int, rec record) record {
	if len(v.entries) == 1 {
		return rec
	}
	v.collect(from, rec)
	best := record{key: rec.key, deleted: true}
	for _, entries := range v.entries {
		if other, ok := entries[rec.key]; ok && other.stamp > best.stamp {
			best = other
		}
	}
	return best
}

// addGreater adds to all those entries that are greater than what it has.
func addGreater(all, entries map[string]record) {
	for key, rec := range entries {
		if old, ok := all[key]; !ok || rec.stamp > old.stamp {
			all[key] = rec
		}
	}
}
