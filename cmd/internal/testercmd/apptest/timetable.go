package apptest

import (
	"fmt"
	"slices"
	"time"
)

// A timetable contains the steps of a test that have not happened yet, and a record of those that have.
// The times of the steps are those of the plan, which fall behind the real ones if a step is slow.
type timetable struct {
	duration time.Duration
	pending  []step // in chronological order
	done     []fault
	index    map[*fault]int // the position of each active fault in done
}

func newTimetable(plan *Plan) *timetable {
	return &timetable{duration: plan.Duration, pending: steps(plan.Faults), index: map[*fault]int{}}
}

// next returns the time of the next step, or else of the end of the test.
func (t *timetable) next() time.Duration {
	if len(t.pending) == 0 {
		return t.duration
	}
	return t.pending[0].at
}

// ending returns the fault of the next step, if that is due at now and ends it.
func (t *timetable) ending(now time.Duration) *fault {
	if len(t.pending) == 0 || t.next() > now || !t.pending[0].ends {
		return nil
	}
	return t.pending[0].fault
}

// postponeNext moves the next step, which ends a fault, to a later time. It refuses if a conflicting
// fault would begin first.
func (t *timetable) postponeNext(to time.Duration) bool {
	next := &t.pending[0]
	for _, s := range t.pending[1:] {
		if s.at > to {
			break
		}
		if next.fault.sharedHost(s.fault) != 0 {
			return false
		}
	}
	next.at = to
	next.fault.End = to
	sortSteps(t.pending)
	return true
}

// take removes the next step if it is due at now, and records it at the real time.
func (t *timetable) take(now, realTime time.Duration) (s step, due bool) {
	if len(t.pending) == 0 || t.next() > now {
		return step{}, false
	}
	s = t.pending[0]
	t.pending = t.pending[1:]
	realTime = min(realTime.Truncate(precision), MaxDuration)
	if s.ends {
		t.done[t.index[s.fault]].End = realTime
		delete(t.index, s.fault)
		return s, true
	}
	// If the test stops early, the fault keeps its planned length, so that a replay does not heal it at
	// the very moment of the failure.
	f := *s.fault
	f.End = min(realTime+(f.End-f.Start).Truncate(precision), MaxDuration)
	f.Start = realTime
	t.index[s.fault] = len(t.done)
	t.done = append(t.done, f)
	return s, true
}

// add makes the start of f the next step. f starts at now, and ends with the test at the latest. No
// other step may be due. add fails if f conflicts with a fault that is active or scheduled.
func (t *timetable) add(f *fault, now, length time.Duration) error {
	if len(t.done)+len(t.pending) >= maxPlanFaults {
		return fmt.Errorf("a test is limited to %d faults", maxPlanFaults)
	}
	f.Start = now
	f.End = max(now, min(now+length, t.duration))
	for _, s := range t.pending {
		other := s.fault
		host := f.sharedHost(other)
		switch {
		case host == 0 || other.Start > f.End:
		case other.Start <= now:
			return fmt.Errorf("%s is still affected by a %s fault for %v: wait until it ends",
				HostName(host), other.Kind, (other.End - now).Round(precision))
		default:
			return fmt.Errorf("a %s fault is scheduled for %s in %v: use a shorter duration, or run the test with --faults none",
				other.Kind, HostName(host), (other.Start - now).Round(precision))
		}
	}
	t.pending = slices.Insert(t.pending, 0, step{at: f.Start, fault: f})
	t.pending = append(t.pending, step{at: f.End, fault: f, ends: true})
	sortSteps(t.pending)
	return nil
}

// sharedHost returns a host of which both faults control the same property, or 0.
func (f *fault) sharedHost(other *fault) int {
	if f.Kind.control() == "" || f.Kind.control() != other.Kind.control() {
		return 0
	}
	for _, host := range f.Hosts {
		if slices.Contains(other.Hosts, host) {
			return host
		}
	}
	return 0
}

// record returns the faults that have begun, as a plan that repeats them.
func (t *timetable) record(hosts int) *Plan {
	plan := &Plan{Hosts: hosts, Duration: t.duration, Faults: t.done}
	for _, f := range t.done {
		plan.Duration = max(plan.Duration, f.End)
	}
	return plan
}
