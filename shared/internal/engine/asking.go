package engine

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	content "github.com/zyremesh/go-zyre/shared/engine"
)

const (
	// silentTime and silentTrips round trips are how long a member may send nothing before
	// the next one is asked too.
	silentTime  = 2 * time.Second
	silentTrips = 4
	// lookTime is the time between two looks at the node's connections.
	lookTime = 250 * time.Millisecond
)

// asking has this member's calls of sync.
type asking struct {
	schedule *content.Schedule
	syncs    []*Call // under way
	repeats  int     // at least the number of members that are to be asked again
	lookAt   mono.Time
	looking  bool
}

// progress is what a Call has brought.
type progress struct {
	moved   mono.Time // when the call began, or its last piece came
	state   string    // "" if the member has told none
	entries int
	silent  bool

	probed  bool
	probeAt mono.Time
	heardAt mono.Time // when the peer was first seen to be alive after the probe; zero if never
}

// hasTurn reports whether a call keeps other members from being asked. Several answers at once
// would carry the same entries.
func (c *Call) hasTurn() bool { return !c.silent && c.state != stateWaiting }

// hasBegun reports whether the member is known to have content for this call.
func (c *Call) hasBegun() bool { return c.entries > 0 || c.state == stateComplete }

// needsLook reports whether the silence of the member would change something.
func (c *Call) needsLook() bool { return c.hasTurn() || !c.member.responds && !c.member.listens }

func (m *Machine) mayAsk() bool { return m.started && (m.phase == Opening || m.phase == Open) }

// tickAsking begins the calls of sync that are due.
func (m *Machine) tickAsking(now mono.Time) {
	if !m.mayAsk() {
		return
	}
	if m.phase == Opening && m.trusted {
		m.askTheRest(now)
	}
	for !slices.ContainsFunc(m.syncs, (*Call).hasTurn) {
		p := m.nextInTurn(now)
		if p == nil {
			break
		}
		m.ask(now, p)
	}
	m.look(now)
}

// askTheRest asks all members at once, since they have little more than their bound entries to add.
func (m *Machine) askTheRest(now mono.Time) {
	for _, p := range m.order {
		if !p.asked {
			p.early = true
			m.ask(now, p)
		}
	}
}

// nextInTurn returns the member to ask now, or nil.
func (m *Machine) nextInTurn(now mono.Time) *member {
	for {
		id, ok := m.schedule.Ask(now)
		if !ok {
			return m.nextAgain()
		}
		m.schedule.Done(now, id, true) // hasTurn keeps the calls apart.
		switch p := m.members[id]; {
		case p.early:
			p.early = false
		case p.sync != nil:
		case p.answered && p.serving > 0:
			m.schedule.Retry(now, id) // It would send back what it is getting.
		default:
			return p
		}
	}
}

func (m *Machine) askAgain(p *member) {
	p.again = true
	m.repeats++
}

func (m *Machine) nextAgain() *member {
	if m.repeats == 0 {
		return nil
	}
	m.repeats = 0
	var next *member
	for _, p := range m.order {
		if !p.again {
			continue
		}
		m.repeats++
		if next == nil && p.sync == nil {
			next = p
		}
	}
	return next
}

func (m *Machine) ask(now mono.Time, p *member) {
	c := &Call{Verb: Sync, To: p.id, Digests: m.content.Digests(), Clock: m.wall(now), member: p}
	c.moved = now
	p.sync = c
	p.asked = true
	p.again = false
	m.syncs = append(m.syncs, c)
	m.fx.Calls = append(m.fx.Calls, c)
}

// Piece takes a piece of the answer to a call of sync. Entries count even if the answer breaks off.
func (m *Machine) Piece(now mono.Time, c *Call, piece []byte) {
	if m.phase >= Stopped || len(piece) == 0 {
		return
	}
	c.moved = now
	c.silent = false
	c.member.responded()
	if c.entries == 0 {
		if s, ok := parseState(piece); ok {
			m.stateTold(now, c, s)
			return
		}
	}
	c.entries++
	left := byClocks
	entry, told, hasLine := cutLeft(piece)
	if hasLine && c.state != "" { // Another member may have passed on the line of an old file.
		left = duration(told.millis)
	}
	if left == 0 && m.content.Get(keyOf(entry)) == nil {
		return // The key is overdue at the member, and there is no older value to end.
	}
	m.take(now, c.member, entry, left)
}

func (m *Machine) stateTold(now mono.Time, c *Call, s state) {
	p := c.member
	c.state = s.word
	p.waits = s.word == stateWaiting
	p.hasFile = s.hasFile
	if !p.gone {
		m.content.Clock(m.steady(now), p.id, s.clock)
	}
	if s.word == stateCut {
		m.heardOfCut(now, duration(s.waited))
	}
	if !m.trusted && s.word == stateComplete {
		m.expected = s.owners[:min(len(s.owners), maxExpected)]
	}
}

func (p *member) responded() {
	p.responds = true
	p.listens = false
}

func (m *Machine) syncEnded(now mono.Time, c *Call, result Result) {
	p := c.member
	p.sync = nil
	m.syncs = slices.DeleteFunc(m.syncs, func(other *Call) bool { return other == c })
	switch {
	case result != Done:
		p.failed = true
		p.listens = p.listens || result == Refused && !p.responds
		m.schedule.Retry(now, p.id)
		if c.hasBegun() && c.state != stateNew && c.state != stateCut {
			m.cut = true
			m.cutAt = now
		}
	case c.state == stateWaiting:
		m.askAgain(p) // The end of the call says that the member has something to tell.
	default:
		p.responded()
		p.answered = true
		m.trusted = m.trusted || c.state == stateComplete
		m.plausible = m.plausible || c.state == "" && c.entries > 0
	}
}

// look asks for a view of the node while the map opens or waits for an answer.
func (m *Machine) look(now mono.Time) {
	isWanted := m.phase == Opening || slices.ContainsFunc(m.syncs, (*Call).needsLook)
	switch {
	case m.looking || !isWanted:
		m.lookAt = mono.Never
	case m.lookAt == mono.Never:
		m.lookAt = now.Add(lookTime)
	case m.lookAt <= now:
		m.lookAt = mono.Never
		m.looking = true
		m.fx.Look = &Look{Discovery: m.phase == Opening}
		for _, c := range m.syncs {
			m.fx.Look.Peers = append(m.fx.Look.Peers, c.To)
		}
	}
}

// Looked takes the answer to a Look.
func (m *Machine) Looked(now mono.Time, v View) {
	m.looking = false
	if m.phase == Opening {
		m.searchedUntil(now, v)
	}
	for _, peer := range v.Peers {
		for _, c := range m.syncs {
			if c.To == peer.ID && m.phase <= Open {
				m.judge(now, c, peer)
			}
		}
	}
}

// judge decides whether a member is silent. It then loses its turn, but its answer still counts:
// it may be sorting a large map, or serving other newcomers.
func (m *Machine) judge(now mono.Time, c *Call, peer Peer) {
	p := c.member
	limit := silentTime + silentTrips*peer.RTT
	silence := now.Sub(c.moved)
	if p.responds {
		silence = min(silence, peer.Silence) // A large entry may be on its way.
	}
	c.silent = c.silent || silence > limit
	if !c.silent || p.responds || p.listens || p.gone {
		return
	}
	// A peer that is alive and answers no call at all only listens. A frozen one may have entries.
	switch {
	case !c.probed:
		c.probed = true
		c.probeAt = now
		m.probe(p)
	case c.heardAt == 0 && peer.Silence < now.Sub(c.probeAt):
		c.heardAt = now
	case c.heardAt != 0 && now.Sub(c.heardAt) > limit:
		p.listens = true
		m.cancel(c)
		m.cancel(p.probe)
	}
}

func (m *Machine) probe(p *member) {
	if p.probe == nil {
		p.probe = &Call{Verb: Probe, To: p.id, member: p}
		m.fx.Calls = append(m.fx.Calls, p.probe)
	}
}

func (m *Machine) probeEnded(p *member, result Result) {
	p.probe = nil
	if result == Done {
		p.responded()
	}
}

func (m *Machine) nextAsking() mono.Time {
	if !m.mayAsk() {
		return mono.Never
	}
	if slices.ContainsFunc(m.syncs, (*Call).hasTurn) {
		return m.lookAt
	}
	return m.lookAt.Min(m.schedule.Next())
}
