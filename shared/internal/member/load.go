package member

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/service/wire"
	"github.com/zyremesh/go-zyre/shared/engine"
)

// A wall clock that advances by more than maxDowntime between two runs was set meanwhile.
const maxDowntime = 15 * 365 * 24 * 3_600_000 // milliseconds

// A File is the content of a member's file.
type File struct {
	Messages [][]byte // oldest first
	Size     int64
	Damaged  bool
	// BatchTime is how long entries that no writer waits for may stay in memory before they are written.
	BatchTime time.Duration
}

// Load gives the member a file, before any other input. It returns how many messages are no entries.
func (m *Machine) Load(now mono.Time, f File) (invalid int) {
	m.disk = &disk{size: f.Size, flushAt: now.Add(flushTime), slowAt: mono.Never, batchTime: f.BatchTime, batchEnd: mono.Never}
	for _, message := range f.Messages {
		if len(m.overdue.keys) > 0 {
			m.overdue.remove(keyOf(message))
		}
		if m.seemsOver(now, message) {
			m.setAside(now, message)
		}
	}
	for _, message := range f.Messages {
		isAside := len(m.overdue.keys) > 0 && m.overdue.keys[keyOf(message)] != nil
		if isAside || m.seemsOver(now, message) {
			continue // A later record of the key may have the same stamp, and a better clock.
		}
		if m.load(now, message) != nil {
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

// seemsOver reports whether the TTL of a record has ended, if the wall clock is right.
func (m *Machine) seemsOver(now mono.Time, message []byte) bool {
	_, left, hasLine := cutLeft(message)
	return hasLine && m.leftNow(now, left) <= 0
}

func keyOf(message []byte) string {
	m, err := wire.Parse(engine.Magic, message)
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
