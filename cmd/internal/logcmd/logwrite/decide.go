package logwrite

import (
	"slices"
	"time"
)

const (
	// idleTimeout is how long a known collector may accept no records.
	idleTimeout = 10 * time.Second
	// busyTimeout replaces it while the collector's node responds. A collector with a slow database or
	// terminal reads in bursts, and TCP reveals its progress only in large steps.
	busyTimeout = time.Minute
	// maxBackpressure is how long the input may be blocked before a tail is skipped, and a collector is named.
	maxBackpressure = 10 * time.Second
)

// inputState is the state of the source of the lines. Timeouts do not count while it is open.
type inputState int

const (
	inputOpen     inputState = iota
	inputUnserved            // open, but no collector has connected yet
	inputFull                // blocked by the buffer
	inputEnded
	inputStopping // no longer read, after a signal
)

// A situation contains the facts that decide how a delivery continues. Its positions are sequence numbers.
type situation struct {
	input       inputState
	unread      time.Duration // since the last line was read
	wait        time.Duration // how long a collector may take to appear, or to be replaced
	connectTime time.Duration // see lookup.ConnectTime
	// isImpatient limits the wait for a collector that cannot store. It is set for the line of a script once all
	// collectors are known, so that another one can still store it.
	isImpatient bool

	last       uint64       // the last line
	stored     uint64       // the last line that a store has confirmed
	displayed  uint64       // the last line that a tail has received
	recipients []*recipient // those that have not timed out
}

// A decision is the result of decide.
type decision struct {
	awaited, timedOut []*recipient
	// delivered is the last line that has arrived at every awaited collector, and that one has confirmed. A tail's
	// confirmation counts only without a store.
	delivered uint64
	arrived   uint64 // the last line that has arrived at every awaited collector
	hasFailed bool   // the last collector has timed out, and none has confirmed all lines
}

// decide sorts the recipients, and finds the lines that no longer need to be kept.
func decide(s *situation) decision {
	d := decision{arrived: s.last}
	confirmed := max(s.stored, s.displayed)
	for _, r := range s.recipients {
		if s.hasTimedOut(r) {
			d.timedOut = append(d.timedOut, r)
			continue
		}
		d.awaited = append(d.awaited, r)
		d.arrived = min(d.arrived, r.Arrived)
		if !r.IsTail {
			confirmed = s.stored
		}
	}
	d.delivered = min(d.arrived, confirmed)
	d.hasFailed = len(d.awaited) == 0 && len(d.timedOut) > 0 && confirmed < s.last
	return d
}

func (s *situation) hasTimedOut(r *recipient) bool {
	if r.Confirmed >= s.last {
		return false
	}
	if r.IsTail && slices.ContainsFunc(s.recipients, (*recipient).isStoring) {
		isPaused := s.input >= inputEnded && r.idle > idleTimeout+s.connectTime
		return isPaused || s.isBlockedTooLong()
	}
	timeout := s.timeoutOf(r)
	if r.IsFailing && s.isImpatient {
		timeout = min(timeout, s.wait)
	}
	return r.idle > timeout
}

func (s *situation) isBlockedTooLong() bool {
	return s.input == inputFull && s.unread >= maxBackpressure
}

// timeoutOf returns how long r may make no progress.
func (s *situation) timeoutOf(r *recipient) time.Duration {
	isStored := s.stored >= s.last
	isStopping := s.input == inputStopping
	// Further waiting would not get more lines to r, and its answer is not worth a long wait.
	awaitsOnlyCommit := r.Arrived >= s.last && (isStopping || s.input == inputEnded && isStored)
	timeout := idleTimeout + s.connectTime
	switch {
	case r.IsFailing && (awaitsOnlyCommit || isStopping):
		return 0
	case awaitsOnlyCommit, r.IsFailing && isStored:
		return timeout
	case r.isResponsive:
		timeout = busyTimeout
	}
	if isStopping {
		return timeout
	}
	return max(s.wait, timeout)
}
