package member

import (
	"errors"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/zre"
)

// ErrNeverComplete is the response of a member that closes before its map has opened.
var ErrNeverComplete = errors.New("this member closed the map before it finished synchronizing")

// A Question is an incoming sync call.
type Question struct {
	Caller     Sender
	Digests    []byte
	Bound      string // the version of this member's bound entries that the caller has, or ""
	Clock      int64  // the caller's wall clock in Unix milliseconds
	HasClock   bool
	TakesPut   bool
	TakesState bool // the caller understands STATE and the "left" line
	HasFile    bool
	HasRules   bool // the caller has a roster, and understands WITHHELD

	Last []byte // set by Answer: the piece that follows the entries, if there is one
	// Visited and Listed count the keys that Answer and Overdue have looked at, and those that they have sorted.
	Visited, Listed int

	member     *member  // nil if the caller is not a member
	waited     bool     // the caller was told stateWaiting
	difference *digests // between the request and this member's digests, if it is to be remembered
}

// Asked starts the response to a question, which the driver must end with Served. It returns the first
// piece, if there is one. If held is true, the driver must not call Answer until the question appears
// in Effects.Released.
func (m *Machine) Asked(now mono.Time, q *Question) (first []byte, held bool) {
	q.member = m.memberOf(q.Caller)
	if p := q.member; p != nil {
		p.responded()
		p.greeted = true
		p.acceptsPut = p.acceptsPut || q.TakesPut
		p.hasFile = q.HasFile
		p.serving++
		p.forgetSent(now)
		if q.HasClock {
			m.recordClock(now, p, q.Clock)
		}
	}
	unheard := m.unheard()
	held = m.holds(q, unheard)
	if held {
		m.held = append(m.held, q)
	}
	if !q.TakesState {
		return nil, held
	}
	q.waited = held
	s := state{word: m.stateFor(q.Caller.ID, unheard), clock: m.wall(now), hasFile: m.disk != nil}
	if q.member == nil || q.member.large.bytes == 0 { // Answer omits the entries that are being sent by put.
		s.bound = m.boundVersion()
	}
	s.waited = now.Sub(m.interruptedAt).Milliseconds()
	for _, p := range m.order {
		if p.hasBound && !m.areApart(q.Caller.ID, p.id) {
			s.owners = append(s.owners, p.id)
		}
	}
	return s.encode(), held
}

// holds reports whether a response must be delayed because it would mislead the caller. A caller that
// does not understand STATE trusts every response, so it must also wait until the search for members is
// over.
func (m *Machine) holds(q *Question, unheard []zre.ID) bool {
	if m.phase != Opening {
		return false
	}
	state := m.stateFor(q.Caller.ID, unheard)
	isStillSearching := state == stateNew && !m.searched
	mayLack := state == stateInterrupted || isStillSearching
	wouldMislead := mayLack && !q.TakesState
	return state == stateWaiting || wouldMislead
}

// release resumes the questions that no longer need to be delayed.
func (m *Machine) release() {
	if len(m.held) == 0 {
		return
	}
	unheard := m.unheard()
	m.held = slices.DeleteFunc(m.held, func(q *Question) bool {
		if m.holds(q, unheard) {
			return false
		}
		m.fx.Released = append(m.fx.Released, q)
		return true
	})
}

// Answer returns the entries that the caller lacks, and perhaps some more. A caller that was told
// to wait gets no entries: its digests are outdated, so it asks again.
func (m *Machine) Answer(q *Question, pause engine.Pause) (entries []*engine.Entry, err error) {
	if m.phase != Opening && !m.trusted {
		return nil, ErrNeverComplete
	}
	if q.waited {
		return nil, nil
	}
	// WITHHELD must not cover an entry that arrives during a pause, and that the listing may miss.
	var before *digests
	if q.HasRules && !m.own.Keeps() {
		before = m.ownDigests()
	}
	entries, q.Visited, err = m.content.ListDiffering(m.unanswered(q), pause)
	q.Listed = len(entries)
	entries = m.withoutKnownBound(q, entries)
	if before != nil {
		rights := m.own
		pause(func() { entries = q.withhold(entries, rights, before) })
	}
	if p := q.member; p != nil && p.served && p.large.bytes > 0 {
		entries = slices.DeleteFunc(entries, p.large.has) // These are being sent by put.
		q.Last = nil                                      // The digests in WITHHELD include them.
		q.difference = nil
	}
	return entries, err
}

// Moment returns the current time, for encoding entries.
func (m *Machine) Moment(now mono.Time) Moment {
	return Moment{steady: m.steady(now), wall: m.wall(now)}
}

// Served ends the response to a question.
func (m *Machine) Served(q *Question, complete bool) {
	m.held = slices.DeleteFunc(m.held, func(other *Question) bool { return other == q })
	if p := q.member; p != nil {
		p.serving--
		if complete && !q.waited {
			p.served = true
			m.unsharedUntil = 0
		}
		if complete && q.difference != nil {
			p.sentFor = q.difference
		}
	}
}
