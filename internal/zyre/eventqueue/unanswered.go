package eventqueue

import (
	"slices"

	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// answersPerShout is how many whispers count as answers to one shout. It is more than one because a whisper of
// another goroutine, such as a heartbeat, may come first, and cannot be told from the answer.
const answersPerShout = 4

// unanswered counts the shouts among the events that a receiver has taken last: one event, a batch, or a chunk of
// Borrow. The next events replace them, so shouts that the application has ignored do not add up.
type unanswered []shoutCount

// shoutCount is how many answers are left for consecutive shouts of one peer. A peer can have several entries.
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
			(*u)[last].n += answersPerShout
		} else {
			*u = append(*u, shoutCount{ev.Peer, answersPerShout})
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
	*u = append(*u, shoutCount{c.run.peer, shouts * answersPerShout})
}

// index returns the position of an entry that has an answer to peer left, or -1.
func (u *unanswered) index(peer zre.ID) int {
	return slices.IndexFunc(*u, func(s shoutCount) bool { return s.n > 0 && s.peer == peer })
}

// HasUnanswered reports whether the events that were received last include shouts of peer that allow more answers
// than NoteAnswer has recorded since.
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
