package member

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
)

const (
	// A member may be silent for silenceTimeout plus silenceRoundTrips round trips before the next
	// one is also asked.
	silenceTimeout    = 2 * time.Second
	silenceRoundTrips = 4
	// writerTimeout is how long a response from a member without the keep permission may block others,
	// even if it makes progress.
	writerTimeout = 10 * time.Second
	// pollInterval is the interval between polls of the node's connections.
	pollInterval = 250 * time.Millisecond
)

// asking is the state of this member's outgoing sync calls.
type asking struct {
	schedules [classes]*engine.Schedule
	syncs     []*Call // in progress
	repeats   int     // upper bound of the number of members to ask again
	pollAt    mono.Time
	polling   bool

	recheckAt   mono.Time
	recheckTime time.Duration
}

func newAsking(seed uint64) asking {
	a := asking{pollAt: mono.Never, recheckAt: mono.Never, recheckTime: recheckBackoff.First}
	for class := range a.schedules {
		a.schedules[class] = engine.NewSchedule(seed + uint64(class))
	}
	return a
}

// progress tracks the response to a Call.
type progress struct {
	began      mono.Time
	progressAt mono.Time // when the call began, or its last piece arrived
	state      string    // "" if the member has not reported a state
	entries    int
	silent     bool
	tooLong    bool // it has lasted for writerTimeout

	tally        *tally // nil without rules
	boundVersion string // from STATE; "" if a bound entry was not stored
	isOvertaken  bool   // a bound entry may have arrived next to the response, which then says nothing about it
	refusedBound bool
	outdated     bool // the response assumes different rights than this member's roster grants

	probed  bool
	probeAt mono.Time
	heardAt mono.Time // when the peer was first seen to be alive after the probe; zero if never
}

// hasTurn reports whether a call blocks syncing with other members. Concurrent responses would carry
// the same entries.
func (c *Call) hasTurn() bool { return !c.isStuck() && c.state != stateWaiting }

func (c *Call) isStuck() bool { return c.silent || c.tooLong }

// hasBegun reports whether the member is known to have content for this call.
func (c *Call) hasBegun() bool { return c.entries > 0 || c.state == stateComplete }

// needsPoll reports whether it matters if the member has gone silent.
func (c *Call) needsPoll() bool {
	if c.hasTurn() {
		return true
	}
	return !c.member.responds && !c.member.listens
}

func (m *Machine) mayAsk() bool {
	isActive := m.phase == Opening || m.phase == Open
	return m.started && isActive
}

// tickAsking starts the sync calls that are due.
func (m *Machine) tickAsking(now mono.Time) {
	if !m.mayAsk() {
		return
	}
	m.tickRecheck(now)
	if m.phase == Opening && m.trusted {
		m.askRemaining(now)
	}
	for m.hasFreeTurn() {
		p := m.nextInTurn(now)
		if p == nil {
			break
		}
		m.ask(now, p)
	}
	if len(m.syncs) == 0 {
		m.extraTurns = 0
	}
	m.pollNode(now)
}

// askRemaining asks all remaining members concurrently, since they have little to add besides their
// bound entries.
func (m *Machine) askRemaining(now mono.Time) {
	for _, p := range m.order {
		if !p.asked && p.maySupply() {
			p.early = true
			m.ask(now, p)
		}
	}
}

// nextInTurn returns the member to ask now, or nil.
func (m *Machine) nextInTurn(now mono.Time) *member {
	for {
		schedule := m.dueSchedule(now)
		id, ok := schedule.Ask(now)
		if !ok {
			return m.nextAgain()
		}
		schedule.Done(now, id, true) // hasTurn serializes the calls instead.
		switch p := m.members[id]; {
		case p.early:
			p.early = false
		case p.sync != nil || now < p.skipUntil:
		case p.answered && p.serving > 0:
			schedule.Retry(now, id) // It would send back the entries that it is still receiving.
		default:
			return p
		}
	}
}

func (m *Machine) askAgain(p *member) {
	p.askAgain = true
	m.repeats++
}

func (m *Machine) nextAgain() *member {
	if m.repeats == 0 {
		return nil
	}
	m.repeats = 0
	var next *member
	for _, p := range m.order {
		if !p.askAgain || !p.maySupply() {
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
	c := &Call{Verb: Sync, To: p.id, Digests: m.request(p), Bound: p.boundVersion, Clock: m.wall(now), member: p}
	c.began = now
	c.progressAt = now
	if m.rules != nil {
		c.tally = new(tally)
	}
	p.differs = false
	p.sync = c
	p.asked = true
	p.askAgain = false
	m.syncs = append(m.syncs, c)
	m.fx.Calls = append(m.fx.Calls, c)
}

// Piece handles one piece of a sync response. Its entries are kept even if the response is interrupted
// later.
func (m *Machine) Piece(now mono.Time, c *Call, piece []byte) {
	if m.phase >= Stopped || len(piece) == 0 {
		return
	}
	c.progressAt = now
	c.silent = false
	c.member.responded()
	if c.entries == 0 {
		if s, ok := parseState(piece); ok {
			m.handleState(now, c, s)
			return
		}
	}
	if c.handleWithheld(piece) {
		return
	}
	c.entries++
	left := byClocks
	entry, remaining, hasLine := cutLeft(piece)
	if hasLine && c.state != "" { // A member that reports no state may just be forwarding the line from an old file.
		left = duration(remaining.millis)
	}
	if left == 0 && m.content.Get(keyOf(entry)) == nil {
		return // The key is overdue at the member, and there is no older value to expire.
	}
	if c.tally != nil && left != 0 {
		c.tally.add(entry)
	}
	m.takeAnswered(now, c, entry, left)
}

func (m *Machine) handleState(now mono.Time, c *Call, s state) {
	p := c.member
	c.state = s.word
	c.boundVersion = s.bound
	p.waits = s.word == stateWaiting
	p.hasFile = s.hasFile
	if !p.gone {
		m.recordClock(now, p, s.clock)
	}
	if !p.rights.Keeps() {
		return // Its state says nothing about the keys of other members.
	}
	if s.word == stateInterrupted {
		m.adoptInterruption(now, duration(s.waited))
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
		p.listens = p.listens || (result == Refused && !p.responds)
		if !p.gone {
			m.scheduleOf(p).Retry(now, p.id)
		}
		if p.rights.Keeps() && c.hasBegun() && c.state != stateNew && c.state != stateInterrupted {
			m.interrupted = true
			m.interruptedAt = now
		}
	case c.state == stateWaiting:
		m.askAgain(p) // The call ends once the member has something to send.
	case c.outdated:
		p.failed = true
		m.recheck(now, p)
	default:
		p.responded()
		p.answered = true
		if !c.isOvertaken {
			p.boundVersion = c.boundVersion
		}
		if m.leaves[p.id] {
			m.extraTurns = min(m.extraTurns+1, maxExtraTurns)
		}
		m.rememberDifference(c)
		if c.refusedBound {
			p.skipUntil = now.Add(deniedBackoff)
		}
		if p.rights.Keeps() {
			m.trusted = m.trusted || c.state == stateComplete
			m.plausible = m.plausible || (c.state == "" && c.entries > 0)
		}
	}
}

// pollNode requests a View of the node while the map is opening or waiting for a response.
func (m *Machine) pollNode(now mono.Time) {
	isWanted := m.phase == Opening || slices.ContainsFunc(m.syncs, (*Call).needsPoll)
	switch {
	case m.polling || !isWanted:
		m.pollAt = mono.Never
	case m.pollAt == mono.Never:
		m.pollAt = now.Add(pollInterval)
	case m.pollAt <= now:
		m.pollAt = mono.Never
		m.polling = true
		m.fx.Look = &Look{Discovery: m.phase == Opening}
		for _, c := range m.syncs {
			m.fx.Look.Peers = append(m.fx.Look.Peers, c.To)
		}
	}
}

// Looked handles the result of a Look.
func (m *Machine) Looked(now mono.Time, v View) {
	m.polling = false
	if m.phase == Opening {
		m.searchedUntil(now, v)
	}
	for _, peer := range v.Peers {
		for _, c := range m.syncs {
			if c.To == peer.ID && m.phase <= Open {
				m.checkSilence(now, c, peer)
			}
		}
	}
}

// checkSilence decides whether a member is silent. A silent member loses its turn, but its response
// is still accepted, because it may be sorting a large map or serving other new members.
func (m *Machine) checkSilence(now mono.Time, c *Call, peer Peer) {
	p := c.member
	limit := silenceTimeout + silenceRoundTrips*peer.RTT
	silence := now.Sub(c.progressAt)
	if p.responds {
		silence = min(silence, peer.Silence) // A large entry may be in transit.
	}
	c.silent = c.silent || silence > limit
	c.tooLong = !p.rights.Keeps() && now.Sub(c.began) > writerTimeout
	if !c.silent || p.responds || p.listens || p.gone {
		return
	}
	// A peer that is alive but responds to no call is only listening to the group. A frozen peer, in
	// contrast, may have entries.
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
	next := m.pollAt.Min(m.recheckAt)
	if m.hasFreeTurn() {
		for _, s := range m.schedules {
			next = next.Min(s.Next())
		}
	}
	return next
}
