package member

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
)

// absentWriterTimeout is how long a member that has heard from no keeper waits for the writer of a bound entry, which may
// be on a slow link. By default, a silent peer keeps its entries for as long.
const absentWriterTimeout = 30 * time.Second

// IsRemoved reports whether there is evidence that a value with version v no longer exists. That a key is absent is
// not enough, because the only members that have it may be offline.
func (m *Machine) IsRemoved(now mono.Time, key string, v engine.Version) bool {
	if m.phase != Open || m.content.Get(key) != nil {
		return false
	}
	newest := m.content.Newest(key)
	hasTombstone := newest != engine.Stamp{} && newest.Time >= v.Stamp
	hasOutlivedTTL := v.TTL > 0 && now.Sub(m.startedAt) >= v.TTL
	// Only its writer supplies a bound entry, so it is absent from every replica while that is offline.
	hasLostWriter := v.Bound && now.Sub(m.startedAt) >= absentWriterTimeout
	if hasTombstone || hasOutlivedTTL || hasLostWriter {
		return true
	}
	// A key that has expired while its keeper was stopped is overdue, so that keeper has no tombstone for it.
	mayBeOverdue := v == engine.Version{} || m.content.HasExpired(m.steady(now), v)
	mayLeaveNoTombstone := v.Bound || m.content.MayHaveEvicted(v)
	if !mayBeOverdue && !mayLeaveNoTombstone {
		return false
	}
	hasKeeper, hasFile := m.keepersHeard()
	return (mayBeOverdue && hasFile) || (mayLeaveNoTombstone && hasKeeper)
}

// keepersHeard reports whether a keeper has sent all its entries, and whether one with a file has. Neither counts
// while another keeper with a file has not.
func (m *Machine) keepersHeard() (hasKeeper, hasFile bool) {
	for _, p := range m.order {
		switch {
		case !p.rights.Keeps():
		case p.answered:
			hasKeeper = true
			hasFile = hasFile || p.hasFile
		case p.hasFile:
			return false, false
		}
	}
	return hasKeeper, hasFile
}
