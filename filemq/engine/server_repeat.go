package engine

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// A server sends each change to a client once. If a comparison of the trees shows that the client lacks one after all,
// the driver has it repeated: see sendgate.Gate.Repeats.

// queueRepeats adds the client's share of Gate.Repeats to its queue.
func (s *Server) queueRepeats(c *client) {
	for _, r := range s.Gate.Repeats {
		if r.Client == c.clientName && r.Key == c.key {
			c.repeats = append(c.repeats, r)
		}
	}
}

func (c *client) isWithheld() bool {
	return slices.ContainsFunc(c.subs, func(sub *sub) bool { return sub.isWithheld })
}

// nextRepeat starts the next repetition, with the present state of its path. It reports false if there is nothing to send.
func (s *Server) nextRepeat(now mono.Time, c *client, fx *Effects) bool {
	for len(c.repeats) > 0 && !c.isWithheld() {
		r := c.repeats[0]
		f := s.tree.byPath[r.Path]
		i := slices.IndexFunc(c.subs, func(sub *sub) bool {
			_, isBelow := Below(r.Path, sub.path)
			return isBelow
		})
		if i >= 0 && s.withholds(c, &Entry{}) {
			c.subs[i].isWithheld = true
			return false
		}
		c.repeats = c.repeats[1:]
		if f != nil && i >= 0 && s.repeat(now, c, c.subs[i], f, r.OnlyModes, fx) {
			return true
		}
	}
	return false
}

func (s *Server) repeat(now mono.Time, c *client, sub *sub, f *file, onlyModes bool, fx *Effects) (isSent bool) {
	switch {
	case f.entry.Deleted:
		return s.sendDeletion(c, &f.entry, fx)
	case onlyModes:
		return s.sendModes(c, &f.entry, fx)
	case s.withholds(c, &f.entry):
		return false
	}
	s.takeCached(now, sub, f) // The client's list was wrong.
	return s.offer(now, c, sub, f, fx)
}
