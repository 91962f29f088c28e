package farm

import (
	"cmp"
	"slices"
	"time"
)

// A job is settling while its worker waits to see whether the failure was caused by a shutdown. The next job
// starts meanwhile, but results are still reported in the order in which the commands ended.

const (
	// maxSettling limits the settling jobs of one run. Further ones delay the next job.
	maxSettling = 1024
	// settlingTimeout is how long a settling job may hold back later results. Its worker may have lost power.
	settlingTimeout = time.Second
)

// A turn is a place in the order of results.
type turn struct {
	reservedBy *attempt // a settling attempt, or nil
	final      *attempt // the result, once it is known
}

// beginSettling frees the slot of an attempt, and reserves the turn of its result.
func (d *dispatcher) beginSettling(a *attempt) {
	a.worker.running--
	d.noteLaunch(a.worker)
	d.settling[a] = time.Now()
	d.unreported = append(d.unreported, turn{reservedBy: a})
}

// conclude makes an attempt the result of its job.
func (d *dispatcher) conclude(final *attempt) error {
	if final.Verdict != OK && d.firstFailure == 0 {
		d.firstFailure = final.Number
	}
	if i := slices.Index(d.unreported, turn{reservedBy: final}); i >= 0 {
		d.unreported[i].final = final
	} else {
		d.unreported = append(d.unreported, turn{final: final})
	}
	return d.reportInOrder()
}

// reportInOrder reports the results that no settling job holds back.
func (d *dispatcher) reportInOrder() (err error) {
	for len(d.unreported) > 0 {
		next := d.unreported[0]
		if since, isSettling := d.settling[next.reservedBy]; isSettling && time.Since(since) < settlingTimeout {
			break
		}
		d.unreported = d.unreported[1:]
		if next.final != nil {
			err = cmp.Or(err, d.report(next.final))
		}
	}
	return err
}
