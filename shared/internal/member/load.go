package member

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
)

// maxDowntime is the longest plausible gap between two runs. A longer one means that the clock was set.
const maxDowntime = 15 * 365 * 24 * 3_600_000 // milliseconds

// A File is the content of a member's file.
type File struct {
	Messages [][]byte // oldest first
	Size     int64
	Damaged  bool
	// BatchTime is how long entries that no writer waits for may stay in memory before they are written.
	BatchTime time.Duration
}

// Load gives the member a file. It must precede all other inputs. It returns the number of messages
// that are not valid entries.
func (m *Machine) Load(now mono.Time, f File) (invalid int) {
	m.disk = &disk{size: f.Size, flushAt: now.Add(flushInterval), slowAt: mono.Never, batchTime: f.BatchTime, batchEnd: mono.Never}
	for _, message := range f.Messages {
		if len(m.overdue.keys) > 0 {
			m.overdue.remove(keyOf(message))
		}
		if m.seemsExpired(now, message) {
			m.setAside(now, message)
		}
	}
	for _, message := range f.Messages {
		isAside := len(m.overdue.keys) > 0 && m.overdue.keys[keyOf(message)] != nil
		if isAside || m.seemsExpired(now, message) {
			continue // A later record of the key may have the same stamp, and a better clock.
		}
		if m.load(now, message) != nil {
			invalid++
		}
		m.content.Changes() // There are no watchers yet.
	}
	m.content.Keep()
	m.plausible = len(f.Messages) > invalid
	if f.Damaged || invalid > 0 {
		m.disk.rewriteSoon(now)
	}
	return invalid
}

// seemsExpired reports whether a record's TTL has expired, assuming that the wall clock is correct.
func (m *Machine) seemsExpired(now mono.Time, message []byte) bool {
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

// leftNow returns the remaining milliseconds of a stored TTL. If the clock was set or went backwards,
// the downtime is unknown and is not subtracted.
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
	if err := m.content.Take(m.steady(now), m.id, entry, duration(m.leftNow(now, left))); err != nil {
		return err
	}
	key := keyOf(entry)
	m.restored = append(m.restored, restoredEntry{key: key, stamp: m.content.Newest(key), left: left})
	m.clockCheckAt = now.Add(clockCheckInterval)
	return nil
}
