package member

import (
	"errors"
	"slices"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/shared/engine"
)

// ErrNeverComplete is the answer of a member that ends before its map has opened.
var ErrNeverComplete = errors.New("this member has never had the whole map")

// A Question is another peer's call of sync.
type Question struct {
	Caller     Sender
	Digests    []byte
	Clock      int64 // the caller's wall clock in milliseconds since 1970
	HasClock   bool
	TakesPut   bool
	TakesState bool // the caller understands STATE and the line left
	HasFile    bool
	HasRules   bool // the caller has a roster, and understands WITHHELD

	Last []byte // set by Answer: the piece that follows the entries, if there is one

	member     *member  // nil if the caller is no member
	waited     bool     // the caller was told stateWaiting
	difference *digests // between the request and this member, if the answer is to be remembered
}

// Asked begins the answer to a question, which Served has to end. It returns the first piece, if
// there is one. If held is true, Answer has to wait until the question is among Effects.Released.
func (m *Machine) Asked(now mono.Time, q *Question) (first []byte, held bool) {
	q.member = m.memberOf(q.Caller)
	if p := q.member; p != nil {
		p.responded()
		p.greeted = true
		p.takesPut = p.takesPut || q.TakesPut
		p.hasFile = q.HasFile
		p.serving++
		p.forgetSent(now)
		if q.HasClock {
			m.toldClock(now, p, q.Clock)
		}
	}
	held = m.holds(q)
	if held {
		m.held = append(m.held, q)
	}
	if !q.TakesState {
		return nil, held
	}
	q.waited = held
	s := state{word: m.stateFor(q.Caller.ID), clock: m.wall(now), hasFile: m.disk != nil}
	s.waited = now.Sub(m.cutAt).Milliseconds()
	for _, p := range m.order {
		if p.owns {
			s.owners = append(s.owners, p.id)
		}
	}
	return s.encode(), held
}

// holds reports whether an answer would mislead its caller. A caller that takes no state believes
// every answer, so it also waits for the end of the search for members.
func (m *Machine) holds(q *Question) bool {
	if m.phase != Opening {
		return false
	}
	state := m.stateFor(q.Caller.ID)
	mayLack := state == stateCut || state == stateNew && !m.searched
	return state == stateWaiting || mayLack && !q.TakesState
}

// release lets the questions continue that need not be held anymore.
func (m *Machine) release() {
	m.held = slices.DeleteFunc(m.held, func(q *Question) bool {
		if m.holds(q) {
			return false
		}
		m.fx.Released = append(m.fx.Released, q)
		return true
	})
}

// Answer returns the entries that the caller lacks, and perhaps some more. A caller that was told
// to wait gets no entries: its digests are outdated, so it asks again.
func (m *Machine) Answer(q *Question) (entries []*engine.Entry, err error) {
	if m.phase != Opening && !m.trusted {
		return nil, ErrNeverComplete
	}
	if q.waited {
		return nil, nil
	}
	entries, err = m.content.Differing(m.unanswered(q))
	entries = m.withhold(q, entries)
	if p := q.member; p != nil && p.served && p.large.bytes > 0 {
		entries = slices.DeleteFunc(entries, p.large.has) // These are on their way by put.
		q.Last = nil                                      // Its digests count them.
		q.difference = nil
	}
	return entries, err
}

// Moment returns the present time for the messages of entries.
func (m *Machine) Moment(now mono.Time) Moment {
	return Moment{steady: m.steady(now), wall: m.wall(now)}
}

// Served ends the answer to a question.
func (m *Machine) Served(q *Question, complete bool) {
	m.held = slices.DeleteFunc(m.held, func(other *Question) bool { return other == q })
	if p := q.member; p != nil {
		p.serving--
		p.served = p.served || complete && !q.waited
		if complete && q.difference != nil {
			p.sentFor = q.difference
		}
	}
}
