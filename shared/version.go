package shared

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/shared/engine"
)

// Version describes the write that produced a value. A program that copies a map to another store saves it with
// each value, and passes it to [Map.IsRemoved] after a restart.
type Version struct {
	Stamp uint64        // greater for a write that replaces this one; it is not a time
	TTL   time.Duration // as passed to [TTL], or 0
	Bound bool          // the value was written with [Bound]
}

// Version returns the version of the current value of key, or zero if it has none.
func (sm *Map) Version(key string) Version {
	sm.mu.Lock()
	e := sm.machine.Get(key)
	sm.mu.Unlock()
	return Version(e.Version())
}

// IsRemoved reports whether a value that key had before the map was opened is known to be gone. A key can also be
// absent because the members that have it are offline, so false does not mean that it exists, and the result can
// change as members appear. It is true if the replica has no value for the key, and one of these holds:
//
//   - The replica has a tombstone that is at least as new as v.
//   - The value was bound, and a keeper lacks the key or the map has been open for 30 s.
//   - The map has been open for the value's TTL, or the TTL has ended and a keeper with a file lacks the key.
//   - A keeper lacks the key, and so many keys have been deleted since v that its tombstone would have been evicted.
//
// Pass the zero Version if it is unknown. Any tombstone counts then, and so does a keeper with a file that lacks the key.
func (sm *Map) IsRemoved(key string, v Version) bool {
	sm.mu.Lock()
	defer sm.mu.Unlock()
	return sm.machine.IsRemoved(sm.now(), key, engine.Version(v))
}
