package member

import (
	"math"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
)

// missedTime is how long after the last missed shout Close still repeats the missed entries. By then,
// several rounds of anti-entropy have repaired the replicas.
const missedTime = 5 * time.Minute

// missed holds the entries whose shout did not fit into the queue of some member. That member gets
// them by sync, but only for as long as a member that has them is running.
type missed struct {
	entries backlog
	until   mono.Time
	isFinal bool // a shout was missed while closing, so no sync follows
}

// Missed reports that at least one member has missed the shout of an entry.
func (m *Machine) Missed(now mono.Time, e *engine.Entry) {
	switch {
	case e.Bound: // It does not outlive this member.
	case m.phase >= Closing:
		m.missed.isFinal = true
	case m.missed.entries.bytes < maxBacklog:
		m.missed.entries.put(e)
		m.missed.until = now.Add(missedTime)
	}
}

// HasUnsent reports whether a member has missed an entry that this one can no longer send.
func (m *Machine) HasUnsent() bool { return m.missed.isFinal }

// repeatMissed queues the missed entries that are still current for each member that accepts put.
func (m *Machine) repeatMissed() {
	for _, e := range m.missed.entries.first(math.MaxInt) {
		if m.content.Newest(e.Key) != e.Stamp {
			continue
		}
		isCurrent := e.Deleted() || m.content.Get(e.Key) == e
		if !isCurrent || !m.own.Writes(e.Key) {
			continue
		}
		for _, p := range m.order {
			if p.acceptsPut {
				m.queueLarge(p, e)
			}
		}
	}
	m.missed.entries = backlog{}
}

func (s *missed) tick(now mono.Time) {
	if now >= s.next() {
		s.entries = backlog{}
	}
}

func (s *missed) next() mono.Time {
	if s.entries.bytes == 0 {
		return mono.Never
	}
	return s.until
}
