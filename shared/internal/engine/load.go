package engine

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/service/wire"
	content "github.com/zyremesh/go-zyre/shared/engine"
)

// A wall clock that advances by more than maxDowntime between two runs was set meanwhile.
const maxDowntime = 15 * 365 * 24 * 3_600_000 // milliseconds

// A File is the content of a member's file.
type File struct {
	Messages [][]byte // oldest first
	Size     int64
	Damaged  bool
}

// Load gives the member a file, before any other input. It returns how many messages are no entries.
//
// The wall clock says how much of a TTL has passed since the last run, and it may be wrong. So a
// key that seems to have ended is left out until the map opens: if a member still has it, it is
// taken from there.
func (m *Machine) Load(now mono.Time, f File) (invalid int) {
	m.disk = &disk{size: f.Size, flushAt: now.Add(flushTime), slowAt: mono.Never}
	isOverdue := map[string]bool{}
	for _, message := range f.Messages {
		_, left, hasLine := cutLeft(message)
		if hasLine || len(isOverdue) > 0 {
			markOverdue(isOverdue, keyOf(message), hasLine && m.leftNow(now, left) <= 0)
		}
	}
	for _, message := range f.Messages {
		if len(isOverdue) > 0 && isOverdue[keyOf(message)] {
			m.disk.overdue = append(m.disk.overdue, slices.Clone(message))
		} else if m.load(now, message) != nil {
			invalid++
		}
		m.content.Changes() // Nobody watches yet.
	}
	m.content.Keep()
	m.plausible = len(f.Messages) > invalid
	if f.Damaged || invalid > 0 {
		m.disk.rewriteSoon(now)
	}
	return invalid
}

func markOverdue(keys map[string]bool, key string, isOverdue bool) {
	if isOverdue {
		keys[key] = true
	} else {
		delete(keys, key)
	}
}

func keyOf(message []byte) string {
	m, err := wire.Parse(content.Magic, message)
	if err != nil {
		return ""
	}
	return m.Word(0)
}

// leftNow returns the milliseconds that remain of a stored TTL. If the clock has been set or
// has fallen back, the time between the runs is unknown, and does not count.
func (m *Machine) leftNow(now mono.Time, left remainder) int64 {
	downtime := m.wall(now) - left.wall
	if downtime < 0 || downtime > maxDowntime {
		return left.millis
	}
	return left.millis - downtime
}

func (m *Machine) load(now mono.Time, message []byte) error {
	entry, left, hasLine := cutLeft(message)
	if !hasLine {
		return m.content.Load(m.steady(now), entry)
	}
	return m.content.Take(m.steady(now), m.id, entry, duration(m.leftNow(now, left)))
}

// loadOverdue takes the keys that Load has left out. They become deleted ones, unless a member
// has sent them.
func (m *Machine) loadOverdue(now mono.Time) {
	if m.disk == nil {
		return
	}
	// The newest comes first, so that the older values are not stored again.
	for _, message := range slices.Backward(m.disk.overdue) {
		m.report(m.id, m.load(now, message))
	}
	m.disk.overdue = nil
}
