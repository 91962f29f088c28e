package story

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/zrelog/logpause"
	"github.com/zyremesh/go-zyre/zrelog"
)

// pauseOf returns the change for a record about a pause of the collector.
func pauseOf(r *zrelog.Record) (Change, bool) {
	if r.Event != zrelog.Status {
		return Change{}, false
	}
	p, ok := logpause.Parse(r.Node, r.Received, r.Text, r.Attrs)
	return Change{At: p.To, Event: zrelog.Status, Paused: p.From, Started: p.Started}, ok
}

// pause handles a collector pause. After a restart, there may be nobody left to report that a node
// has exited, so every node is unconfirmed until it shows a sign of life.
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

// Pauses returns the periods during which the collector was not running, oldest first. States
// during these periods are unknown, regardless of what Health and Node.Past report.
func (s *Story) Pauses() []Stretch { return s.pauses }

// Began returns the time from which the Story has data, or 0 if it has none.
func (s *Story) Began() int64 { return s.began }
