package apptest

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
)

const (
	// A step that takes longer than slowStep delays the schedule. Beyond verySlowStep, the user is
	// warned.
	slowStep     = 200 * time.Millisecond
	verySlowStep = 2 * time.Second
	// minRestartedRunTime is how long a restarted program runs at least before the check, so that it can fail.
	minRestartedRunTime = 3 * time.Second
	// restartPollInterval is the step by which the end of a restart is postponed.
	restartPollInterval = 50 * time.Millisecond
)

// A scheduler performs the faults of the plan, and those that the workload injects, one step at a time.
type scheduler struct {
	*lab
	origin    time.Time     // time 0 of the plan
	delay     time.Duration // On a busy host, a slow step postpones the later ones, so that no fault is shortened.
	lastStart time.Time     // when a program was last restarted
}

// injectFaults executes the schedule, and returns at the end of the duration with all faults healed.
func (l *lab) injectFaults(ctx context.Context) error {
	s := &scheduler{lab: l, origin: time.Now()}
	for len(l.timetable.pending) > 0 || s.now() < l.Duration {
		injections := l.injections
		if time.Since(s.origin) >= l.Duration {
			injections = nil // A series of slow injections must not prolong the test indefinitely.
		}
		var err error
		select {
		case <-ctx.Done():
			err = ctx.Err()
		case <-time.After(l.timetable.next() - s.now()):
			err = s.performUntil(ctx, s.now())
		case request := <-injections:
			err = s.serve(ctx, request)
		}
		if err != nil {
			return err
		}
	}
	return clock.Sleep(ctx, time.Until(s.lastStart.Add(minRestartedRunTime)))
}

// now returns the current time of the plan.
func (s *scheduler) now() time.Duration { return time.Since(s.origin) - s.delay }

// performUntil performs the steps that are due at a time of the plan.
func (s *scheduler) performUntil(ctx context.Context, now time.Duration) error {
	for ctx.Err() == nil {
		began := time.Now()
		// A restart ends only when its program has stopped. Other faults continue meanwhile, unless they
		// need that program.
		if f := s.timetable.ending(now); f != nil && !haveStopped(s.stopping(f)) {
			if s.timetable.postponeNext(s.now() + restartPollInterval) {
				continue
			}
			if err := awaitStopped(ctx, s.stopping(f)); err != nil {
				return err
			}
		}
		next, due := s.timetable.take(now, time.Since(s.origin))
		if !due {
			break
		}
		if err := s.applyStep(ctx, next); err != nil {
			return fmt.Errorf("fault %s: %w", next.fault.Kind, err)
		}
		took := time.Since(began)
		if took > slowStep {
			s.delay += took
		}
		if took > verySlowStep {
			const causes = "a program is slow to stop, the machine is overloaded, or this output is not being read fast enough"
			s.emit(Event{Type: Note, Text: fmt.Sprintf("the faults are %.1f s behind schedule: %s", s.delay.Seconds(), causes)})
		}
		if next.ends && next.fault.Kind.stopsProgram() {
			s.lastStart = time.Now()
		}
	}
	return ctx.Err()
}

// serve starts the fault that the workload has requested, or refuses it. It returns an error only if
// the test cannot continue.
func (s *scheduler) serve(ctx context.Context, request *injection) error {
	f := request.fault
	now := s.now()
	if err := s.performUntil(ctx, now); err != nil {
		return err
	}
	request.refusal = s.checkPrepared(ctx, f.Kind)
	if request.refusal == nil {
		request.refusal = s.timetable.add(f, now, request.length)
	}
	if request.refusal == nil {
		s.injected++
		if err := s.performUntil(ctx, now); err != nil {
			return err
		}
		if f.End > now { // Otherwise it has ended already.
			request.stopping = s.stopping(f)
		}
	}
	close(request.served)
	return nil
}

// checkPrepared returns an error if the test was built without what a kind of fault needs.
func (s *scheduler) checkPrepared(ctx context.Context, kind Kind) error {
	switch {
	case kind == Reset:
		return checkReset(ctx)
	case kind == Power && s.hosts[0].disk == nil:
		return errors.New("the hosts have no disk images: run zyre tester app with --inject power")
	case kind == Delay && !s.hasRadio:
		return errors.New("the network cannot delay packets: run zyre tester app with --inject delay")
	}
	return nil
}
