// Package ledger is part of tester: it merges the records of several actor.Home values into one
// history, and checks it as it grows. Package check finds violations, package tally computes
// statistics, and package trace can save the history.
package ledger

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/check"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/tester/internal/merge"
	"github.com/zyremesh/go-zyre/tester/tally"
	"github.com/zyremesh/go-zyre/tester/trace"
	"github.com/zyremesh/go-zyre/zre"
)

// Config sets optional consumers of a history.
type Config struct {
	// Trace, if set, receives every record in order. The ledger does not close it.
	Trace *trace.Writer
	// Seen, if set, receives every record as soon as it arrives, before sorting. It may be called
	// concurrently, and must not retain the record.
	Seen func(r *history.Record)
	// Violated, if set, receives one line for every violation when it is found, with its
	// time and its nodes.
	Violated func(line string)
}

// Ledger is a growing history. It is safe for concurrent use.
type Ledger struct {
	cfg    Config
	began  int64 // time 0 of the history
	merger *merge.Merger[history.Record]

	mu    sync.Mutex
	suite *check.Suite      // guarded by mu
	lines []string          // guarded by mu; the violations that were passed on
	tally tally.Tally       // guarded by mu
	names map[zre.ID]string // guarded by mu
	last  time.Duration     // guarded by mu; time of the last record
}

// New starts a history at the current time.
func New(cfg Config) *Ledger {
	l := &Ledger{cfg: cfg, began: actor.Now(), suite: check.New(check.Config{}), names: map[zre.ID]string{}}
	l.merger = merge.New(l.take)
	return l
}

// Since converts a time of actor.Now to a time of the history.
func (l *Ledger) Since(at int64) time.Duration { return time.Duration(at - l.began) }

// Now returns the current time of the history.
func (l *Ledger) Now() time.Duration { return l.Since(actor.Now()) }

// take receives the next record in order. Calls do not overlap.
func (l *Ledger) take(r history.Record) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.last = r.At
	if r.Kind == history.Up {
		l.names[r.Node] = r.Name
	}
	l.note(&r)
	l.tally.Take(&r)
	l.suite.Take(&r)
	l.reportViolations()
	if l.cfg.Trace != nil {
		l.cfg.Trace.Put(&r)
	}
}

// The texts of the Fault records for suspending and resuming a node.
const (
	asleepText = "asleep"
	awakeText  = "awake"
)

// note tells the tally about a record that changes how it counts. The caller must hold mu.
func (l *Ledger) note(r *history.Record) {
	switch {
	case actor.IsClosing(r):
		l.tally.Closing(r)
	case r.Kind == history.Fault && r.Text == asleepText:
		l.tally.Sleeps(r.Node)
	case r.Kind == history.Fault && r.Text == awakeText:
		l.tally.Wakes(r.Node, r.At)
	}
}

// Asleep records that a node was suspended or resumed. Latencies that span a suspension are not
// measured.
func (l *Ledger) Asleep(id zre.ID, asleep bool) {
	text := awakeText
	if asleep {
		text = asleepText
	}
	l.mark(history.Record{Kind: history.Fault, Node: id, Text: text})
}

// reportViolations passes on new violations. The caller must hold mu.
func (l *Ledger) reportViolations() {
	for _, v := range l.suite.Found()[len(l.lines):] {
		line := l.describe(&v)
		l.lines = append(l.lines, line)
		if l.cfg.Violated != nil {
			l.cfg.Violated(line)
		}
	}
}

// describe returns a line about a violation: what, when, and between which nodes. The caller must hold mu.
func (l *Ledger) describe(v *check.Violation) string {
	var b strings.Builder
	fmt.Fprintf(&b, "at %v, rule %s", v.At.Round(time.Millisecond), v.Rule)
	if !v.Node.IsZero() {
		fmt.Fprintf(&b, ", run %d of %s", v.Life, l.nodeName(v.Node))
	}
	if !v.Peer.IsZero() {
		fmt.Fprintf(&b, " with %s", l.nodeName(v.Peer))
	}
	return b.String() + ": " + v.What
}

// nodeName returns a node's name and the beginning of its ID. The caller must hold mu.
func (l *Ledger) nodeName(id zre.ID) string {
	if name := l.names[id]; name != "" {
		return name + " (" + history.Short(id) + ")"
	}
	return history.Short(id)
}

// Mark adds a record of the tester itself: a Fault, or Quiet.
func (l *Ledger) Mark(kind history.Kind, text string) {
	l.mark(history.Record{Kind: kind, Text: text})
}

func (l *Ledger) mark(r history.Record) {
	at := actor.Now()
	s := l.merger.Source(at)
	r.At = l.Since(at)
	s.Tell(at, r)
	s.End()
}

// Moment returns the numbers of running nodes, connected pairs, and messages sent so far.
func (l *Ledger) Moment() tally.Moment {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.tally.Moment()
}

// AwaitQuiet waits until the Moment has not changed for a second, so that all messages have arrived. It returns an
// error if that takes longer than timeout.
func (l *Ledger) AwaitQuiet(ctx context.Context, timeout time.Duration) error {
	const quietTime, pollInterval = time.Second, 20 * time.Millisecond
	began := time.Now()
	last, changed := l.Moment(), began
	for time.Since(changed) < quietTime {
		if err := clock.Sleep(ctx, pollInterval); err != nil {
			return err
		}
		if m := l.Moment(); m != last {
			last = m
			changed = time.Now()
		}
		if time.Since(began) > timeout {
			return errors.New("the nodes did not stop sending messages")
		}
	}
	return nil
}

// Result is the outcome of a history.
type Result struct {
	Violations []string // the first hundred, one line each
	Count      int      // total number of violations
	Figures    tally.Figures
	Seconds    []tally.Second
}

// Result returns the outcome so far.
func (l *Ledger) Result() Result {
	l.mu.Lock()
	defer l.mu.Unlock()
	return Result{
		Violations: slices.Clone(l.lines), Count: l.suite.Count(),
		Figures: l.tally.Figures(), Seconds: l.tally.Seconds(),
	}
}

// Finish ends the history. All sources must have ended.
func (l *Ledger) Finish() Result {
	l.mu.Lock()
	l.suite.End(l.last)
	l.reportViolations()
	l.mu.Unlock()
	return l.Result()
}

// Source receives the records of one home. It implements actor.Sink.
type Source struct {
	l    *Ledger
	s    *merge.Source[history.Record]
	skew int64 // the clock of the home minus ours

	mu     sync.Mutex
	alive  map[zre.ID]uint32 // guarded by mu; runs that have not ended
	killed int64             // guarded by mu
}

// Source adds a home on this host.
func (l *Ledger) Source() *Source { return l.Remote(actor.Now(), 0) }

// Remote adds a home on another host, whose clock is ahead of the local one by skew. None of its
// records may be older than from, in local time. See Hold.
func (l *Ledger) Remote(from int64, skew time.Duration) *Source {
	return &Source{l: l, s: l.merger.Source(from), skew: int64(skew), alive: map[zre.ID]uint32{}}
}

// Hold keeps the history from advancing until release is called. Use it while the first records of
// a new home are still in transit.
func (l *Ledger) Hold() (release func()) { return l.merger.Source(actor.Now()).End }

// Record implements actor.Sink.
func (s *Source) Record(r *history.Record) {
	s.mu.Lock()
	at := int64(r.At) - s.skew
	switch r.Kind {
	case history.Up:
		s.alive[r.Node] = r.Life
	case history.Closed, history.Crashed:
		delete(s.alive, r.Node)
	}
	s.mu.Unlock()
	s.add(at, *r)
}

func (s *Source) add(at int64, r history.Record) {
	r.At = s.l.Since(max(at, s.s.UpTo()))
	if s.l.cfg.Seen != nil {
		s.l.cfg.Seen(&r)
	}
	s.s.Tell(at, r)
}

// Time implements actor.Sink.
func (s *Source) Time(at int64) {
	s.s.Time(at - s.skew)
}

// Killing records that the home is about to be killed. Its nodes are considered to crash at this
// time.
func (s *Source) Killing() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.killed = actor.Now()
}

// End implements actor.Sink. Nodes that are still running are considered to have crashed.
func (s *Source) End() {
	s.mu.Lock()
	at := s.killed
	if at == 0 {
		at = math.MinInt64 // use the time of the home's last record
	}
	var dead []history.Record
	for id, life := range s.alive {
		dead = append(dead, history.Record{Kind: history.Crashed, Node: id, Life: life})
	}
	clear(s.alive)
	s.mu.Unlock()
	slices.SortFunc(dead, func(a, b history.Record) int { return a.Node.Compare(b.Node) })
	for _, r := range dead {
		s.add(at, r)
	}
	s.s.End()
}
