package apptest

import (
	"context"
	"fmt"
	"reflect"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/tester/report"
)

const (
	retryInterval = 500 * time.Millisecond // between two attempts of the check
	showInterval  = 5 * time.Second        // between two failed attempts that are shown in the timeline
	minHangTime   = 2 * time.Second        // a retry that is cut off sooner than this does not count as hung
)

// An attempt is one run of the check.
type attempt struct {
	output  []Event
	passed  bool
	stopped bool   // it was killed at the timeout
	status  string // its exit code or signal
}

// awaitCheck repeats the check until it passes or Config.Settle expires. The timeline shows the first
// attempt, the last, and some in between, except for those identical to the previous one.
func (l *lab) awaitCheck(ctx context.Context) (*report.Check, error) {
	limit := shortDuration(l.Settle)
	l.emit(Event{Type: Note, Text: fmt.Sprintf("all faults are over; the check has %s to pass", limit)})
	began := time.Now()
	settling, cancel := context.WithTimeout(ctx, l.Settle)
	defer cancel()
	var last, shown attempt
	showIfNew := func() {
		if !reflect.DeepEqual(last, shown) {
			l.show(last)
			shown = last
		}
	}
	sometimes := rate.Sometimes{Interval: showInterval}
	count := 0
	for {
		started := time.Now()
		a, err := l.attempt(settling)
		if err != nil {
			return nil, fmt.Errorf("starting the check: %w", err)
		}
		if a.stopped && count > 0 && time.Since(started) < minHangTime {
			break
		}
		count++
		last = a
		sometimes.Do(showIfNew)
		if a.passed || lifecycle.Pause(settling, retryInterval) != nil {
			break
		}
	}
	showIfNew()
	result := &report.Check{Name: "check", Want: "exit code 0 within " + limit, OK: last.passed}
	switch {
	case last.passed:
		result.Got = fmt.Sprintf("passed %.1f s after the faults, at attempt %d", time.Since(began).Seconds(), count)
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case last.stopped:
		result.Got = fmt.Sprintf("did not pass within %s: attempt %d hung, and was stopped", limit, count)
	default:
		result.Got = fmt.Sprintf("did not pass within %s: attempt %d ended with %s", limit, count, last.status)
	}
	return result, nil
}

// attempt runs the check once, until it exits or ctx is canceled. It then kills everything that the
// check started.
func (l *lab) attempt(ctx context.Context) (attempt, error) {
	var mu sync.Mutex // guards lines, as a process that has left the host may still print
	var lines tail
	p, err := l.checker.start(l.checker.command, func(line []byte) {
		mu.Lock()
		defer mu.Unlock()
		lines.add(line)
	}, func(*process, exit) {})
	if err != nil {
		return attempt{}, err
	}
	select {
	case <-p.exited:
	case <-ctx.Done():
	}
	l.checker.kill()
	<-p.exited
	mu.Lock()
	defer mu.Unlock()
	return attempt{output: lines.drain(checkName), passed: p.status == 0, stopped: p.wasKilled(), status: describeStatus(p.status)}, nil
}

// show adds an attempt to the timeline.
func (l *lab) show(a attempt) {
	for _, e := range a.output {
		l.emit(e)
	}
	switch {
	case a.passed:
		l.emit(Event{Type: Note, Source: checkName, Text: "passed"})
	case a.stopped:
		l.emit(Event{Type: Failed, Source: checkName, Text: "killed before it finished"})
	default:
		l.emit(Event{Type: Failed, Source: checkName, Text: "ended with " + a.status})
	}
}
