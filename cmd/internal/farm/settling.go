package farm

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/service"
)

// A job is settling while its worker waits to see whether a shutdown has ended its command. The next job
// starts meanwhile, but results are still reported in the order in which the commands ended.

const (
	// maxSettling limits the settling jobs of one run. Further ones delay the next job.
	maxSettling = 1024
	// settlingTimeout is how long a settling job may hold back later results, or the end of an aborted run. Its worker
	// may have lost power.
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

// isFailureSettling reports whether the command of a settling job has failed.
func (d *dispatcher) isFailureSettling() bool {
	for a := range d.settling {
		if a.provisional.Error != "" {
			return true
		}
	}
	return false
}

// withTimeToSettle returns the context for the call of an attempt. It ends with ctx, except that a settling job
// first gets its verdict. Otherwise, a resumed run would repeat a job that has finished.
func (a *attempt) withTimeToSettle(ctx context.Context) (context.Context, context.CancelFunc) {
	if ctx.Err() != nil {
		return ctx, func() {}
	}
	call, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		if clock.IsClosed(a.settling) {
			_ = clock.Sleep(call, settlingTimeout) // The verdict ends this wait.
		}
		cancel()
	})
	return call, func() {
		stop()
		cancel()
	}
}

// keepSettlingResult lets the result of a settling job stand if its verdict has not arrived. A command that was killed
// has no result, because whatever killed it may have killed its worker too.
func (a *attempt) keepSettlingResult() {
	_, hasFailed := errors.AsType[*service.Failure](a.err)
	hasVerdict := a.err == nil || hasFailed
	switch {
	case hasVerdict || a.provisional == nil || a.provisional.WasKilled:
	case a.provisional.Error == "":
		a.err = nil
	default:
		a.err = service.Fail(codeFailed, a.provisional.Error)
	}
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
			reportErr := d.report(next.final)
			err = cmp.Or(err, reportErr)
		}
	}
	return err
}
