// Package peerwait decides when a caller that has not found a peer may conclude that nobody is there. It is pure.
package peerwait

import "time"

// MaxOvertime is how long a node that is connecting usually extends a wait. It is limited because some
// discovered nodes can never be reached.
const MaxOvertime = 10 * time.Second

// Overtime returns the extension of a wait whose length the user has chosen. A short wait stays short.
func Overtime(base time.Duration) time.Duration { return min(3*min(base, MaxOvertime), MaxOvertime) }

// Evidence is the strongest sign that another peer will enter.
type Evidence uint8

// The kinds of Evidence.
const (
	None       Evidence = iota // every known node has entered or refused
	Possible                   // a hub, seed or address may be offline, or the discovery of leaves is incomplete
	Connecting                 // a discovered or configured node has neither entered nor refused
)

// Limits are the times of one caller.
type Limits struct {
	Base time.Duration // the wait without evidence
	// IfPossible and IfConnecting extend Base while there is that evidence.
	IfPossible, IfConnecting time.Duration
}

// deadlineMargin is how long before its caller's deadline a wait ends. It covers the caller's polling, and its
// remaining work.
const deadlineMargin = 500 * time.Millisecond

// Within returns the limits for a caller whose deadline is timeout after the start of its wait. The time that
// IfConnecting adds to IfPossible is optional, and ends shortly before that deadline.
func (l Limits) Within(timeout time.Duration) Limits {
	available := max(timeout, 0) - deadlineMargin - l.Base
	l.IfConnecting = min(l.IfConnecting, max(available, l.IfPossible))
	return l
}

// Answer is the result of Decide.
type Answer uint8

// The answers.
const (
	Wait    Answer = iota // ask again later
	Nobody                // discovery is complete
	Unknown               // the time is up, but a peer may have been missed; the caller must report that
)

// Decide answers a caller that has been looking for a peer for elapsed. The caller must get the evidence before
// it looks for the last time, or it misses a peer that enters in between.
func Decide(elapsed time.Duration, limits Limits, evidence Evidence) Answer {
	overtime := elapsed - limits.Base
	switch {
	case overtime < 0:
		return Wait
	case evidence == None:
		return Nobody
	case evidence == Possible && overtime < limits.IfPossible:
		return Wait
	case evidence == Connecting && overtime < limits.IfConnecting:
		return Wait
	}
	return Unknown
}
