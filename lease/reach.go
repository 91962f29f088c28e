package lease

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/lease/engine"
	"github.com/zyremesh/go-zyre/zyre"
)

// warnEvery is the shortest time between two warnings about slow voters.
const warnEvery = time.Minute

// reach records whether the voters answer fast enough to grant the lease.
type reach struct {
	last    map[zyre.ID]error // the result of the last show, by voter
	problem error             // nil unless slow voters prevent a majority
	warned  time.Time
}

// checkReach records the result of a request, and warns if slow voters prevent a majority.
// The caller must hold mu.
func (l *Lease) checkReach(a engine.Ask, result error) {
	if a.Verb != engine.Show {
		return
	}
	r := &l.reach
	r.last[a.Voter] = result
	var quick, slow int
	for _, err := range r.last {
		if err == nil {
			quick++
		} else if errors.Is(err, context.DeadlineExceeded) {
			slow++
		}
	}
	r.problem = nil
	if majority := len(l.voters)/2 + 1; quick >= majority || quick+slow < majority {
		return
	}
	r.problem = fmt.Errorf("%d of %d voters are connected but do not answer within %v: a promise of %v needs a shorter round trip to a majority",
		slow, len(l.voters), a.Timeout, engine.PromiseTime)
	if time.Since(r.warned) >= warnEvery {
		r.warned = time.Now()
		l.log.Warn("the lease cannot be taken", "lease", l.name, "error", r.problem)
	}
}

// explain adds to err that the voters are too slow, if they are.
func (l *Lease) explain(err error) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.reach.problem == nil {
		return err
	}
	return fmt.Errorf("%w: %w", err, l.reach.problem)
}
