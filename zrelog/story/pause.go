package story

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/pause"
	"github.com/zyremesh/go-zyre/zrelog"
)

// pauseOf returns the change for a record about a pause of the collector.
func pauseOf(r *zrelog.Record) (Change, bool) {
	p, ok := pause.Of(r)
	return Change{At: p.To, Event: zrelog.Status, Paused: p.From, Started: p.Started}, ok
}

// pause handles a pause of the collector. After a new start, nobody may be left to report
// the end of a node. So every node is unconfirmed until there is news of it.
func (s *Story) pause(c *Change) {
	s.pauses = append(s.pauses, Stretch{From: c.Paused, To: c.At, State: Unknown})
	if len(s.pauses) > maxStretches {
		s.pauses = slices.Delete(s.pauses, 0, 1)
		s.began = max(s.began, s.pauses[0].To)
	}
	s.row(Row{At: c.At, Kind: Paused, Lasting: time.Duration(c.At - c.Paused)})
	if c.Started {
		s.started = max(s.started, c.At)
		s.dirty = true
	}
}

// unconfirmed reports whether all signs of life of n are older than the collector's start.
func (s *Story) unconfirmed(n *node) bool { return n.alive < s.started }

// Pauses returns the periods in which the collector did not run, the oldest first. States
// in these periods are not known, whatever Health and Node.Past say.
func (s *Story) Pauses() []Stretch { return s.pauses }

// Began returns the time from which the Story knows the mesh, or 0 if it knows nothing.
func (s *Story) Began() int64 { return s.began }
