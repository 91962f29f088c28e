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
	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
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
	ended := make(chan struct{})
	close(ended)
	return d.run(ctx, ctx, ended)
}

// A delivery follows lines to the collectors, releases those that are confirmed, and gives up when decide says to.
type delivery struct {
	warnings

	node        *zyre.Node
	reporter    *zrelog.Reporter
	wait        time.Duration // how long a collector may take to appear, or to be replaced
	holdsLines  bool          // see hooks.Reporter.Hold
	awaitsStore bool          // tails do not count as collectors
	isArgument  bool          // the lines are from the command line, so a script is waiting
	buffer      *buffer

	// The rest belongs to run.
	recipients
	late      lateCollectors
	latest    situation     // what the latest poll has found
	delivered uint64        // lines up to here are released
	pause     time.Duration // until the next poll
	readAt    time.Time     // when the last line was seen first
	blockedAt time.Time     // when the input was last open; timeouts count from here at the earliest
	seenAt    time.Time     // when a collector was last awaited
}

// run returns when the input has ended and all lines are delivered, or when it gives up. A signal cancels ctx, and
// reading is canceled when the input is no longer read for that reason.
func (d *delivery) run(ctx, reading context.Context, ended <-chan struct{}) error {
	defer d.late.stop()
	input, awaitsOnlyLate := inputOpen, false
	for {
		if clock.IsClosed(ended) {
			hooks.Of(d.reporter).Hurry()
			input = inputEnded
			ended = nil
			reading = ctx
		}
		if reading.Err() != nil {
			input = inputStopping
		}
		isComplete, err := d.poll(ctx, input)
		isIdle := isComplete && !d.late.isActive()
		if awaitsOnlyLate && ctx.Err() != nil {
			lifecycle.NoteLeftOut(ctx)
		}
		awaitsOnlyLate = isComplete && input == inputEnded
		if err != nil || isIdle && ended == nil {
			return err
		}
		d.sleep(ended, isIdle)
	}
}

// sleep returns when the next poll may find a change. It needs a timer only for timeouts, and for collectors
// whose progress only TCP shows.
func (d *delivery) sleep(ended <-chan struct{}, isIdle bool) {
	var nextPoll <-chan time.Time
	if !isIdle && (d.latest.input != inputOpen || !d.allSendAcks()) {
		d.pause = pollBackoff.Next(d.pause)
		nextPoll = time.After(d.pause)
	}
	select {
	case <-nextPoll:
		return
	case <-hooks.Of(d.reporter).Changed:
	case <-d.buffer.needsPoll:
	case <-ended:
	}
	d.pause = 0
}

// poll releases the confirmed lines, and reports whether no collector is awaited.
func (d *delivery) poll(ctx context.Context, input inputState) (isComplete bool, err error) {
	if last, _ := d.buffer.state(); last == 0 {
		return true, nil
	}
	isSearchOver := clock.IsClosed(d.late.ended) // before Progress, which must include what the search has found
	p := d.observe(input)
	s := &d.latest
	s.isImpatient = d.isArgument && isSearchOver
	if d.holdsLines {
		d.noteLoss(s.stored, min(d.delivered, p.Oldest-1))
	}
	next := decide(s)
	if next.hasFailed {
		return false, next.timedOut[0].timeoutError()
	}
	for _, r := range next.timedOut {
		r.isLeftOut = true
	}
	d.delivered = max(d.delivered, next.delivered)
	next.delivered = d.delivered
	if len(next.awaited) == 0 {
		next.arrived = d.delivered
	} else {
		d.seenAt = time.Now()
	}
	if d.holdsLines {
		hooks.Of(d.reporter).Hold(d.delivered)
	}
	d.buffer.release(d.delivered, next.arrived, s.last)
	d.noteDecision(s, &next)
	d.serveLate(ctx, p.Oldest, isSearchOver && next.arrived >= d.delivered)
	switch {
	case len(next.awaited) > 0 || d.delivered == s.last:
		return !slices.ContainsFunc(next.awaited, func(r *recipient) bool { return r.Confirmed < s.last }), nil
	case s.input != inputOpen:
		return false, d.checkAbsence(len(p.Collectors) > 0)
	}
	return false, nil
}

// checkAbsence returns an error if it is time to stop waiting for a collector to connect.
func (d *delivery) checkAbsence(isKnown bool) error {
	idle := min(time.Since(d.blockedAt), time.Since(d.seenAt))
	search := lookup.Wait{Node: d.node, Time: d.wait, Scope: waitrule.One, Since: time.Now().Add(-idle), IsHere: func() bool { return false }}
	switch {
	case isKnown && idle > max(d.wait, idleTimeout+d.latest.connectTime):
		return stalledError("a collector", idle)
	case !isKnown && search.IsOver():
		return ErrNoCollector
	case d.latest.input == inputStopping:
		return fmt.Errorf("waiting for a collector: %w", context.Canceled)
	}
	return nil
}
