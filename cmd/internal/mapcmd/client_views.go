package mapcmd

import "sync"

// views holds the entries of each member that a follower follows.
type views struct {
	mu      sync.Mutex // also guards the follower
	entries []map[string]Record
	ready   map[int]bool
}

func newViews(members int) *views {
	v := &views{entries: make([]map[string]Record, members), ready: map[int]bool{}}
	for i := range v.entries {
		v.entries[i] = map[string]Record{}
	}
	return v
}

// isReady reports whether all members have sent their initial entries.
func (v *views) isReady() bool { return len(v.ready) == len(v.entries) }

// collect applies a record to the view with index from.
func (v *views) collect(from int, rec Record) {
	switch {
	case rec.Ready:
		v.ready[from] = true
	case rec.Deleted:
		delete(v.entries[from], rec.Key)
	default:
		v.entries[from][rec.Key] = rec
	}
}

// take returns the newest entry of each key. If there is only one view, it is no longer needed and is
// released.
func (v *views) take() map[string]Record {
	all := map[string]Record{}
	for _, entries := range v.entries {
		mergeNewest(all, entries)
	}
	if len(v.entries) == 1 {
		v.entries[0] = nil
	}
	return all
}

// change applies a record that arrives after take, and returns the newest entry of its key.
func (v *views) change(from int, rec Record) Record {
	if len(v.entries) == 1 {
		return rec
	}
	v.collect(from, rec)
	best := Record{Key: rec.Key, Deleted: true}
	for _, entries := range v.entries {
		if other, ok := entries[rec.Key]; ok && other.Stamp > best.Stamp {
			best = other
		}
	}
	return best
}

// mergeNewest merges entries into all, keeping the greater stamp for each key.
func mergeNewest(all, entries map[string]Record) {
	for key, rec := range entries {
		if old, ok := all[key]; !ok || rec.Stamp > old.Stamp {
			all[key] = rec
		}
	}
}
