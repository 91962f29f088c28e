package engine

import (
	"math"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// penaltyTTL is how long a penalty lasts after a probe is due, if no call is sent as that probe.
const penaltyTTL = 30 * time.Second

// After a timeout, an instance gets single calls as probes until it answers one. probeBackoff is the
// interval between them.
var probeBackoff = backoff.Policy{First: time.Second, Max: 16 * time.Second}

// penalty makes calls prefer other instances after a timeout. The zero value has no effect.
type penalty struct {
	interval time.Duration
	probeAt  mono.Time // when the instance competes for one call again
}

func (p *penalty) isActive(now mono.Time) bool {
	return p.interval > 0 && now.Sub(p.probeAt) < penaltyTTL
}

// timedOut starts the penalty, or postpones its next probe.
func (p *penalty) timedOut(now mono.Time) {
	if !p.isActive(now) {
		p.interval = probeBackoff.First
	}
	p.probeAt = now.Add(p.interval)
}

// sent records a call, which is a probe if one is due.
func (p *penalty) sent(now mono.Time) {
	if p.isActive(now) && now >= p.probeAt {
		p.interval = probeBackoff.Next(p.interval)
		p.probeAt = now.Add(p.interval)
	}
}

// rank orders the instances for a call. Lower ranks are tried first.
type rank uint8

const (
	rankGood     rank = iota
	rankLate          // a call timed out there, and no probe is due
	rankLacking       // it recently lacked the endpoint, as one that has just started does; asking again is cheap
	rankStopping      // its node shuts down
	rankSilent        // it has failed its PING
	ranks
)

func (in *instance) rank(now mono.Time, name string) rank {
	switch {
	case in.silent:
		return rankSilent
	case in.isStopping:
		return rankStopping
	case in.lacks(now, name):
		return rankLacking
	case now < in.penalty.probeAt:
		return rankLate
	}
	return rankGood
}

// choice divides the instances that may serve a call. An engine reuses its memory.
type choice struct {
	free     []*instance // the call can be sent there now
	occupied []*instance // they have refused the call, or older calls wait for them
}

// pick returns the instance for a call. If there is none, occupied has those that the call should wait for,
// and is valid until the next call.
func (e *Engine) pick(now mono.Time, c *Call) (chosen *instance, occupied []*instance) {
	if in := e.formerInstance(c); in != nil {
		if slices.Contains(c.busy, in.id) {
			return nil, nil
		}
		return in, nil
	}
	s := e.services[c.name]
	if s == nil {
		return nil, nil
	}
	ch := &e.choice
	empty(&ch.free)
	empty(&ch.occupied)
	usable := e.usable(c, s)
	to := e.affinities.receiver(c, usable)
	for _, in := range usable {
		isAddressed := to.IsZero() || to == in.id
		switch {
		case !isAddressed || c.rulesOut(in):
		case slices.Contains(c.busy, in.id), !in.admits(c) && to == c.req.To: // A retry with a known key needs no slot.
			ch.occupied = append(ch.occupied, in)
		default:
			ch.free = append(ch.free, in)
		}
	}
	best := ch.best(now, c)
	if s.slowStart != nil { // A call that has waited for an idle instance must get it.
		best = leastLoaded(best)
	}
	return e.lessLoaded(best), ch.occupied
}

// best returns the free instances of the best rank, without those that are worse than waiting.
func (ch *choice) best(now mono.Time, c *Call) []*instance {
	// A busy instance will have room long before a silent one is known to be gone.
	avoidsSilent := len(c.busy)+len(ch.occupied) > 0 || c.isHedged()
	// An instance that hangs would accept, and lose, all calls that the good ones have no room for.
	isGood := func(in *instance) bool { return in.rank(now, c.req.Name) == rankGood }
	mayWait := !c.req.NoWait && c.backoff < busyBackoff.Max
	avoidsLate := mayWait && slices.ContainsFunc(ch.occupied, isGood)
	// A stopping instance is worse than a late one, even while that is being avoided.
	isLate := func(in *instance) bool { return in.rank(now, c.req.Name) == rankLate }
	avoidsStopping := avoidsLate && slices.ContainsFunc(ch.free, isLate)
	bestRank := ranks
	best := ch.free[:0]
	for _, in := range ch.free {
		r := in.rank(now, c.req.Name)
		switch {
		case avoidsSilent && in.silent, avoidsLate && r == rankLate, avoidsStopping && r == rankStopping:
		case r < bestRank:
			bestRank = r
			best = append(best[:0], in)
		case r == bestRank:
			best = append(best, in)
		}
	}
	return best
}

// leastLoaded removes all candidates but those with the fewest of our calls.
func leastLoaded(candidates []*instance) []*instance {
	fewest := math.MaxInt
	for _, in := range candidates {
		fewest = min(fewest, in.calls)
	}
	return slices.DeleteFunc(candidates, func(in *instance) bool { return in.calls > fewest })
}

// lessLoaded draws two different candidates, and returns the one with fewer of our calls. It returns nil
// if there are no candidates.
func (e *Engine) lessLoaded(candidates []*instance) *instance {
	n := len(candidates)
	switch n {
	case 0:
		return nil
	case 1:
		return candidates[0]
	}
	first := e.rng.IntN(n)
	a := candidates[first]
	b := candidates[(first+1+e.rng.IntN(n-1))%n]
	if b.calls < a.calls {
		return b
	}
	return a
}
