package engine

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	pollPause     = 500 * time.Millisecond // minimum pause between polls; random jitter can double it
	takeTimeout   = 500 * time.Millisecond // timeout for winning a quorum, in addition to two round trips
	renewInterval = time.Second
	releasePause  = time.Second // pause after releasing the lease
	// maxRTT is the highest round-trip latency to a voter at which a term can begin. Taking the
	// lease and renewing it for the first time must both fit into PromiseTime less Margin.
	maxRTT = 1800 * time.Millisecond
	// maxLosses limits how far the pause grows with lost rounds.
	maxLosses = 4
	// Margin is the safety margin between the end of a term and the earliest expiry of its promises.
	Margin = time.Second
)

// Verb is an endpoint of a voter.
type Verb string

// The endpoints of a voter.
const (
	Show Verb = "show"
	Take Verb = "take"
	Keep Verb = "keep"
	Free Verb = "free"
)

// Ask is a request that the driver sends to a voter. The driver passes the response to Answered.
type Ask struct {
	Voter   zre.ID
	Verb    Verb
	Epoch   uint64
	Timeout time.Duration
}

type phase uint8

const (
	idle    phase = iota // the lease is not wanted
	polling              // polling until a quorum of voters is free
	taking               // asks for promises
	holding
	ended // the quorum was lost; the work may not have stopped yet
)

// Candidate acquires and holds a lease.
type Candidate struct {
	id         zre.ID
	voters     []zre.ID
	rng        *rand.Rand
	phase      phase
	next       mono.Time         // when to poll, to abandon the round, or to renew
	yieldUntil mono.Time         // until this time, other candidates get priority
	highest    uint64            // highest epoch requested
	reported   map[zre.ID]uint64 // highest epoch that each voter has reported
	epoch      uint64
	free       map[zre.ID]bool      // voters that reported the lease as free in this round
	refused    map[zre.ID]bool      // voters that did not promise in this round
	until      map[zre.ID]mono.Time // when the promises expire
	asks       []Ask

	rtt     time.Duration // the longest round trip to the voters in free
	lostAt  mono.Time     // when the last round was lost
	losses  int           // rounds lost in a row
	backoff float64       // round trips to wait after that round
}

// NewCandidate returns a candidate that is not requesting the lease yet.
func NewCandidate(id zre.ID, voters []zre.ID, seed uint64) *Candidate {
	return &Candidate{id: id, voters: voters, rng: rand.New(rand.NewPCG(seed, 1)), next: mono.Never, reported: map[zre.ID]uint64{}}
}

func (c *Candidate) quorum() int { return len(c.voters)/2 + 1 }

// Asks returns the requests to send now.
func (c *Candidate) Asks() []Ask {
	all := c.asks
	c.asks = nil
	return all
}

func (c *Candidate) all(v Verb, epoch uint64, timeout time.Duration) {
	for _, id := range c.voters {
		c.asks = append(c.asks, Ask{id, v, epoch, timeout})
	}
}

// Want starts waiting for the lease.
func (c *Candidate) Want(now mono.Time) {
	if c.phase == idle {
		c.phase = polling
		c.free = map[zre.ID]bool{}
		c.next = max(now, c.yieldUntil).Add(c.pause())
	}
}

// pause adds jitter, so that candidates rarely send their requests at the same time.
func (c *Candidate) pause() time.Duration {
	return pollPause + time.Duration(c.rng.Int64N(int64(pollPause)))
}

// Epoch returns the epoch of the term while this node holds the lease.
func (c *Candidate) Epoch() (uint64, bool) { return c.epoch, c.phase == holding }

// Limit returns the time until which a quorum's promises are valid.
func (c *Candidate) Limit() mono.Time {
	var all []mono.Time
	for _, t := range c.until { // in any order
		all = append(all, t)
	}
	if len(all) < c.quorum() {
		return 0
	}
	slices.Sort(all)
	return all[len(all)-c.quorum()]
}

// Next returns when Tick has to be called.
func (c *Candidate) Next() mono.Time {
	if c.phase == holding {
		return c.next.Min(c.Limit().Add(-Margin))
	}
	return c.next
}

// Tick handles expired timers. Afterwards, a term may have ended: see Epoch.
func (c *Candidate) Tick(now mono.Time) {
	c.expire(now)
	if now < c.next {
		return
	}
	switch c.phase {
	case polling:
		c.free = map[zre.ID]bool{}
		c.rtt = 0
		c.all(Show, 0, maxRTT)
		c.next = now.Add(c.pause())
	case taking:
		c.lose(now)
	case holding:
		c.all(Keep, c.epoch, PromiseTime-Margin)
		c.next = now.Add(renewInterval)
	}
}

// expire ends a term that a quorum has not renewed. Only a new epoch can win the lease back.
func (c *Candidate) expire(now mono.Time) {
	if c.phase == holding && now >= c.Limit().Add(-Margin) {
		c.phase = ended
		c.next = mono.Never
	}
}

// Answered handles the answer to an Ask that was sent at the time sent. ok is false if there was no
// valid answer.
func (c *Candidate) Answered(now mono.Time, a Ask, sent mono.Time, s State, ok bool) {
	c.expire(now)
	if ok {
		c.reported[a.Voter] = s.Highest
	}
	promised := ok && s.Holder == c.id && s.Epoch == a.Epoch && s.Left > 0
	isRoundOver := a.Epoch != c.epoch || c.phase <= polling
	asksForPromise := a.Verb == Take || a.Verb == Keep
	switch {
	case a.Verb == Show && c.phase == polling:
		trip := now.Sub(sent)
		rested := sent.Sub(c.lostAt).Seconds() >= c.backoff*trip.Seconds()
		if ok && s.Left == 0 && rested {
			c.rtt = max(c.rtt, trip)
			c.free[a.Voter] = true
			if len(c.free) >= c.quorum() {
				c.take(now)
			}
		}
	case a.Verb == Take && c.phase == taking && a.Epoch == c.epoch:
		if !promised {
			c.refused[a.Voter] = true
			if len(c.refused) > len(c.voters)-c.quorum() {
				c.lose(now)
			}
			return
		}
		c.until[a.Voter] = sent.Add(s.Left)
		if c.Limit().Add(-Margin) > now {
			c.phase = holding
			c.next = now
			c.losses = 0
		}
	case a.Verb == Take && promised && isRoundOver:
		c.asks = append(c.asks, Ask{a.Voter, Free, a.Epoch, c.roundTimeout()}) // it came too late
	case asksForPromise && promised && c.phase == holding && a.Epoch == c.epoch:
		c.until[a.Voter] = max(c.until[a.Voter], sent.Add(s.Left))
	}
}

// roundTimeout returns how long voters have to answer take and free. It grows with lost rounds,
// because the round trip of show does not reveal how long a voter needs to save a promise.
func (c *Candidate) roundTimeout() time.Duration {
	return min(time.Duration(1+c.losses)*takeTimeout+2*c.rtt, maxRTT)
}

// highestReported returns the highest epoch that the voters know. It ignores reports that are far
// above those of a quorum: the quorum would reject such an epoch, so one voter could block the lease.
// A quorum must have reported.
func (c *Candidate) highestReported() uint64 {
	var all []uint64
	for _, epoch := range c.reported { // in any order
		all = append(all, epoch)
	}
	slices.Sort(all)
	plausible := all[len(all)-c.quorum()] + maxEpochJump/2
	return slices.Max(slices.DeleteFunc(all, func(epoch uint64) bool { return epoch > plausible }))
}

func (c *Candidate) take(now mono.Time) {
	c.highest = max(c.highest, c.highestReported()) + 1
	c.phase = taking
	c.epoch = c.highest
	c.next = now.Add(c.roundTimeout())
	c.refused = map[zre.ID]bool{}
	c.until = map[zre.ID]mono.Time{}
	c.all(Take, c.epoch, c.roundTimeout())
}

// lose releases the promises of a round that this node has not won.
func (c *Candidate) lose(now mono.Time) {
	c.all(Free, c.epoch, c.roundTimeout())
	c.lostAt = now
	c.losses = min(c.losses+1, maxLosses)
	// Candidates split the vote if they ask within one round trip, so the backoff grows with latency.
	c.backoff = c.rng.Float64() * float64(2*c.losses)
	c.phase = polling
	c.next = now.Add(c.pause())
}

// Release releases the lease, or stops waiting for it. The work must have stopped.
func (c *Candidate) Release(now mono.Time) {
	if c.phase != idle && c.phase != polling {
		c.all(Free, c.epoch, c.roundTimeout())
	}
	if c.phase == holding || c.phase == ended {
		c.yieldUntil = now.Add(releasePause)
	}
	c.phase = idle
	c.next = mono.Never
}
