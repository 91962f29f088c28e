package member

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
)

// clockCheckInterval is how often the wall clock is read while restored entries are alive. A member
// without peers has no other reason to read it.
const clockCheckInterval = 10 * time.Second

// A restoredEntry is an entry with a TTL that was loaded from the file. Its remaining time depends on
// the wall clock at startup, which is behind on a host without a battery-backed clock.
type restoredEntry struct {
	key   string
	stamp engine.Stamp
	left  remainder // as stored
}

// tickRestored drops the entries that have expired or have been replaced.
func (m *Machine) tickRestored(now mono.Time) {
	if now < m.clockCheckAt {
		return
	}
	m.restored = slices.DeleteFunc(m.restored, func(r restoredEntry) bool { return m.entryOf(r) == nil })
	m.clockCheckAt = now.Add(clockCheckInterval)
	if len(m.restored) == 0 {
		m.restored = nil
		m.clockCheckAt = mono.Never
	}
}

// entryOf returns the entry in the content, or nil if it has expired or has been replaced.
func (m *Machine) entryOf(r restoredEntry) *engine.Entry {
	return m.content.Select(r.key, func(e *engine.Entry) bool { return e.Stamp == r.stamp && !e.Deleted() })
}

// shortenRestored treats the restored entries as if the member had started with its current clock,
// but extends no TTL. The new clock may be wrong too, so an entry that seems expired becomes overdue.
func (m *Machine) shortenRestored(now mono.Time) {
	for _, r := range m.restored {
		e := m.entryOf(r)
		if e == nil {
			continue
		}
		left := m.leftNow(now, r.left)
		if left <= 0 {
			m.setAside(now, withLeft(e.Message(), r.left))
		}
		m.content.Shorten(m.steady(now), e, left)
	}
}
