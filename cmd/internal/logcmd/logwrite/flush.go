package logwrite

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/backoff"
	"github.com/zyremesh/go-zyre/internal/clock"
	"github.com/zyremesh/go-zyre/internal/discovery/waitrule"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

// pollBackoff is the interval at which a delivery polls the reporter, because TCP has no notifications. A collector
// that exits as soon as it has the lines stays connected for longer than the maximum.
var pollBackoff = backoff.Policy{First: time.Millisecond, Max: 50 * time.Millisecond}

// ErrNoCollector is returned by Flush if no collector was discovered.
var ErrNoCollector = errors.New("no collector was found")

// Flush waits until the reporter's lines have reached the host of at least one collector. It also waits for the other
// collectors that the node knows of, or may be connecting to, and warns on stderr about those that it leaves out.
// wait is how long a collector may take to appear. It counts from since.
func Flush(ctx context.Context, node *zyre.Node, reporter *zrelog.Reporter, since time.Time, wait time.Duration, stderr io.Writer) error {
	d := delivery{node: node, reporter: reporter, wait: wait - time.Since(since), stderr: stderr, buffer: newBuffer()}
	d.late = lateCollectors{since: since, wait: wait}
	d.buffer.add(max(hooks.Of(reporter).Progress().LastLine, 1), 0) // Options.Level may have omitted all lines.
	inputEnded := make(chan struct{})
	close(inputEnded)
	return d.run(ctx, ctx, inputEnded)
}

// A delivery follows lines to the collectors, releases those that are confirmed, and decides when to give up.
type delivery struct {
	node         *zyre.Node
	reporter     *zrelog.Reporter
	wait         time.Duration // how long a collector may take to appear, or to be replaced
	holdsLines   bool          // see hooks.Reporter.Hold
	requireStore bool
	stderr       io.Writer
	buffer       *buffer

	// The rest belongs to run. Numbers are sequence numbers.
	late       lateCollectors
	recipients map[zre.ID]*recipient // the connected collectors
	departed   map[zre.ID]*recipient // see noteDeparture
	last       uint64                // the last line
	delivered  uint64                // lines up to here are released
	stored     uint64                // see hooks.LogProgress.Stores
	hasEnded   bool                  // there will be no further lines
	isStopping bool                  // after a signal
	isLossy    bool                  // the reporter has dropped lines that only a tail has received
	isInOutage bool                  // the user was told that lines are waiting for a collector
	pause      time.Duration         // until the next poll
	blockedAt  time.Time             // timeouts count from here at the earliest
	seenAt     time.Time             // when a collector was last awaited
}

// run returns when the input has ended and all lines are delivered, or when it gives up. A signal cancels ctx, and
// reading is canceled when the input is no longer read for that reason.
func (d *delivery) run(ctx, reading context.Context, inputEnded <-chan struct{}) error {
	defer d.late.stop()
	d.recipients = map[zre.ID]*recipient{}
	d.departed = map[zre.ID]*recipient{}
	d.blockedAt = time.Now()
	awaitsOnlyLate := false
	for {
		if clock.IsClosed(inputEnded) {
			d.hasEnded = true
			inputEnded = nil
			reading = ctx
		}
		d.isStopping = reading.Err() != nil
		isComplete, err := d.poll(ctx)
		isIdle := isComplete && !d.late.isActive()
		if awaitsOnlyLate && ctx.Err() != nil {
			lifecycle.NoteLeftOut(ctx)
		}
		awaitsOnlyLate = isComplete && d.hasEnded && !d.isStopping
		if err != nil || isIdle && d.hasEnded {
			return err
		}
		var nextPoll <-chan time.Time
		if !isIdle {
			d.pause = pollBackoff.Next(d.pause)
			nextPoll = time.After(d.pause)
		}
		select {
		case <-nextPoll:
			continue
		case <-d.buffer.needsPoll:
		case <-inputEnded:
		}
		d.pause = 0
		if isIdle {
			d.blockedAt = time.Now()
		}
	}
}

// poll releases the confirmed lines, and reports whether no collector is awaited.
func (d *delivery) poll(ctx context.Context) (isComplete bool, err error) {
	last, isFull := d.buffer.state()
	d.last = last
	if last == 0 {
		return true, nil
	}
	isSearchOver := clock.IsClosed(d.late.ended) // before Progress, which must include what the search has found
	p := hooks.Of(d.reporter).Progress()
	if d.requireStore {
		p.Collectors = slices.DeleteFunc(p.Collectors, func(c hooks.LogCollector) bool { return c.IsTail })
		p.Tails = hooks.LogReach{}
	}
	d.noteLoss(&p)
	d.stored = p.Stores.Confirmed
	hasHadCollector := p.Stores.HasConnected || p.Tails.HasConnected
	isBlocked := isFull || d.hasEnded || d.isStopping || !hasHadCollector
	if !isBlocked {
		d.blockedAt = time.Now()
	}
	d.track(p.Collectors)
	awaited, err := d.awaited(max(d.stored, p.Tails.Confirmed))
	if err != nil {
		return false, err
	}
	arrived := d.release(awaited, p.Tails.Confirmed)
	d.serveLate(ctx, p.Oldest, isSearchOver && arrived >= d.delivered)
	switch {
	case len(awaited) > 0 || d.delivered == d.last:
		d.isInOutage = false
		return !slices.ContainsFunc(awaited, func(r *recipient) bool { return r.Confirmed < d.last }), nil
	case isBlocked:
		return false, d.checkAbsence(len(p.Collectors) > 0)
	case !d.isInOutage:
		d.isInOutage = true
		d.warnf("no collector is connected: buffering up to %d MiB of lines", maxUnsent>>20)
	}
	return false, nil
}

// release releases the lines that have arrived at every awaited collector, and that one has confirmed. It returns
// the last line that has arrived. The lines up to displayed have reached a tail, which counts only without a store.
func (d *delivery) release(awaited []*recipient, displayed uint64) (arrived uint64) {
	arrived = d.last
	for _, r := range awaited {
		arrived = min(arrived, r.Arrived)
		if !r.IsTail {
			displayed = 0
		}
	}
	d.delivered = max(d.delivered, min(arrived, max(d.stored, displayed)))
	if len(awaited) == 0 {
		arrived = d.delivered
	}
	if d.holdsLines {
		hooks.Of(d.reporter).Hold(d.delivered)
	}
	d.buffer.release(d.delivered, arrived)
	return arrived
}

// noteLoss sets isLossy. It warns immediately if the lines were being stored until now.
func (d *delivery) noteLoss(p *hooks.LogProgress) {
	if d.isLossy || d.stored >= min(d.delivered, p.Oldest-1) {
		return
	}
	d.isLossy = true
	if d.holdsLines && d.stored > 0 {
		d.warnf("no collector is storing the lines, and the oldest are being dropped; use --require-store to wait for one")
	}
}

// checkAbsence returns an error if it is time to stop waiting for a collector to connect.
func (d *delivery) checkAbsence(isKnown bool) error {
	idle := min(time.Since(d.blockedAt), time.Since(d.seenAt))
	search := lookup.Wait{Node: d.node, Time: d.wait, Scope: waitrule.One, Since: time.Now().Add(-idle), IsHere: func() bool { return false }}
	switch {
	case isKnown && idle > max(d.wait, idleTimeout+lookup.ConnectTime(d.node)):
		return stalledError("a collector", idle)
	case !isKnown && search.IsOver():
		return ErrNoCollector
	case d.isStopping:
		return fmt.Errorf("waiting for a collector: %w", context.Canceled)
	}
	return nil
}

func (d *delivery) warnf(format string, args ...any) {
	lookup.Warn(d.stderr, fmt.Sprintf(format, args...))
}
