package machine

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/lease/internal/engine"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	// pollInterval limits how late the end of a term is noticed after the host resumes, because timers
	// do not run during suspend.
	pollInterval = 100 * time.Millisecond
	// stopMargin is a safety margin before the promises expire, which allows for clock drift.
	stopMargin = 100 * time.Millisecond
	// maxUnlisted is how many voters that are not on the list are reported and remembered.
	maxUnlisted = 16
)

// A Ticket identifies one wait for the lease. It is not zero.
type Ticket uint64

// An Ask is a request that the driver sends to a voter. The driver passes its result to Answered.
type Ask struct {
	engine.Ask
	Made mono.Time // a promise is measured from this time, which precedes the voter's decision
}

// An Outcome describes how a request ended.
type Outcome uint8

// The outcomes of a request.
const (
	Replied   Outcome = iota + 1 // the voter has sent its state
	Absent                       // the voter is not connected
	NotVoting                    // the node is connected, but is not a voter of this lease
	TimedOut                     // the voter has not answered in time
	Failed                       // the voter has reported a failure
	Detached                     // this node's Mesh is closed
	Uncounted                    // the roster's rules exclude this voter's answer
)

// A Result is the result of an Ask.
type Result struct {
	Outcome Outcome
	// Text is the answer (Replied), the names of the node's leases (NotVoting), the
	// error (Failed), or the reason (Uncounted).
	Text string
}

// CandidateEffects lists the actions that the driver must perform after an input.
type CandidateEffects struct {
	Asks      []Ask
	Begin     Ticket   // if not zero, this wait ends with a term
	Epoch     uint64   // the epoch of that term
	Lost      bool     // the term has ended; the next one waits for Release
	Refused   []Ticket // these waits end, because no voter can be asked anymore
	Waiting   *Reason  // if not nil, the reason for the wait, to be logged
	Strangers []zre.ID // these nodes vote and are not on the list
}

type termState uint8

const (
	noTerm termState = iota
	running
	lost // the work may not have stopped yet
)

// A Candidate acquires the lease for a node's pending Hold calls (its waits), one at a time and in
// order. Voters identify a holder only by its node ID, so a node must have one Candidate for each
// lease.
type Candidate struct {
	id       zre.ID
	voters   []zre.ID
	rules    *engine.Candidate
	now      mono.Time // the time of the last input
	waits    []Ticket
	term     termState
	views    []view // one for each of voters
	reporter reporter
	unlisted []zre.ID
}

// NewCandidate returns the Candidate of the node id.
func NewCandidate(id zre.ID, voters []zre.ID, seed uint64) *Candidate {
	return &Candidate{
		id:     id,
		voters: voters,
		rules:  engine.NewCandidate(id, voters, seed),
		views:  make([]view, len(voters)),
	}
}

// Wait begins a wait for the lease.
func (c *Candidate) Wait(now mono.Time, ticket Ticket) CandidateEffects {
	if len(c.waits) == 0 {
		c.reporter.restart(now)
	}
	c.waits = append(c.waits, ticket)
	return c.Tick(now)
}

// GiveUp cancels waits that have no term.
func (c *Candidate) GiveUp(now mono.Time, tickets ...Ticket) CandidateEffects {
	c.waits = slices.DeleteFunc(c.waits, func(t Ticket) bool { return slices.Contains(tickets, t) })
	if len(c.waits) == 0 && c.term == noTerm {
		c.withdraw(now)
	}
	return c.Tick(now)
}

// Release releases the lease after a term, even a lost one. The work must have stopped.
func (c *Candidate) Release(now mono.Time) CandidateEffects {
	if c.term != noTerm {
		c.term = noTerm
		c.withdraw(now)
		c.reporter.restart(now)
	}
	return c.Tick(now)
}

// withdraw releases all promises, and forgets the voters' responses.
func (c *Candidate) withdraw(now mono.Time) {
	c.rules.Release(now)
	clear(c.views)
}

// Answered handles the result of a request.
func (c *Candidate) Answered(now mono.Time, ask Ask, result Result) CandidateEffects {
	var state engine.State
	if result.Outcome == Replied {
		var err error
		state, err = engine.ParseState(result.Text)
		if err != nil {
			result = Result{Failed, "its answer cannot be read"}
		}
	}
	c.rules.Answered(now, ask.Ask, ask.Made, state, result.Outcome == Replied)
	if result.Outcome == Detached {
		refused := slices.Clone(c.waits)
		fx := c.GiveUp(now, refused...)
		fx.Refused = refused
		return fx
	}
	if len(c.waits) > 0 {
		c.views[slices.Index(c.voters, ask.Voter)].update(ask, result, state)
	}
	return c.Tick(now)
}

// Voting informs the Candidate which peers vote on its lease. One that is not on the list shows
// that another node uses a different list.
func (c *Candidate) Voting(now mono.Time, peers []zre.ID) CandidateEffects {
	fx := c.Tick(now)
	for _, id := range peers {
		known := slices.Contains(c.voters, id) || slices.Contains(c.unlisted, id)
		if !known && len(c.unlisted) < maxUnlisted {
			c.unlisted = append(c.unlisted, id)
			fx.Strangers = append(fx.Strangers, id)
		}
	}
	return fx
}

// Tick handles expired timers. It may be called at any time.
func (c *Candidate) Tick(now mono.Time) CandidateEffects {
	var fx CandidateEffects
	c.now = now
	if len(c.waits) > 0 {
		c.rules.Want(now)
	}
	c.rules.Tick(now)
	c.followTerm(&fx)
	for _, ask := range c.rules.Asks() {
		fx.Asks = append(fx.Asks, Ask{Ask: ask, Made: now})
	}
	if len(c.waits) > 0 {
		fx.Waiting = c.reporter.report(now, c.Reason())
	}
	return fx
}

// followTerm gives a new term to the oldest wait, and reports the loss of a term.
func (c *Candidate) followTerm(fx *CandidateEffects) {
	epoch, holds := c.rules.Epoch()
	switch {
	case holds && c.term == noTerm:
		c.term = running
		fx.Begin = c.waits[0]
		fx.Epoch = epoch
		c.waits = slices.Delete(c.waits, 0, 1)
	case !holds && c.term == running:
		c.term = lost
		fx.Lost = true
	}
}

// Next returns when Tick has to be called.
func (c *Candidate) Next() mono.Time {
	next := c.rules.Next()
	if c.term == running {
		next = next.Min(c.now.Add(pollInterval))
	}
	if len(c.waits) > 0 {
		next = next.Min(c.reporter.next(c.Reason()))
	}
	return next
}

// Until returns when everything that belongs to the current term must have stopped.
func (c *Candidate) Until() mono.Time { return c.rules.Limit().Add(-stopMargin) }
