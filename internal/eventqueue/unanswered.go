package eventqueue

import (
	"slices"

	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// unanswered counts the shouts among the events that a receiver has taken last: one event, a batch, or a chunk of
// Borrow. The next events replace them, so shouts that the application has ignored do not add up.
type unanswered []shoutCount

// shoutCount is a number of consecutive shouts of one peer. A peer can have several entries.
type shoutCount struct {
	peer zre.ID
	n    int
}

func (u *unanswered) reset() { *u = (*u)[:0] }

// setEvents replaces the counts with those of events.
func (u *unanswered) setEvents(events []Event) {
	u.reset()
	for i := range events {
		ev := &events[i]
		if ev.Kind != node.Shout {
			continue
		}
		if last := len(*u) - 1; last >= 0 && (*u)[last].peer == ev.Peer {
			(*u)[last].n++
		} else {
			*u = append(*u, shoutCount{ev.Peer, 1})
		}
	}
}

// setChunk replaces the counts with those of the events that c has left.
func (u *unanswered) setChunk(c *chunk) {
	if c.events != nil {
		u.setEvents(c.events[c.done:c.n])
		return
	}
	u.reset()
	if len(c.run.groups) == 0 {
		return
	}
	shouts := 0
	for _, m := range c.run.msgs[c.done:] {
		if m.group > 0 {
			shouts++
		}
	}
	*u = append(*u, shoutCount{c.run.peer, shouts})
}

// index returns the position of an entry that has a shout of peer left, or -1.
func (u *unanswered) index(peer zre.ID) int {
	return slices.IndexFunc(*u, func(s shoutCount) bool { return s.n > 0 && s.peer == peer })
}

// HasUnanswered reports whether the events that were received last include more shouts of peer than NoteAnswer has
// recorded answers since.
func (q *Queue) HasUnanswered(peer zre.ID) bool {
	q.take.Lock()
	defer q.take.Unlock()
	return q.unanswered.index(peer) >= 0
}

// NoteAnswer records an answer to one of those shouts, if there is one.
func (q *Queue) NoteAnswer(peer zre.ID) {
	q.take.Lock()
	defer q.take.Unlock()
	if i := q.unanswered.index(peer); i >= 0 {
		q.unanswered[i].n--
	}
}
