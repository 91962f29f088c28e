package apptest

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/tester/report"
)

const (
	retryInterval = 500 * time.Millisecond // between two attempts of the check
	showInterval  = 5 * time.Second        // between two failed attempts that are shown in the timeline
	minHangTime   = 2 * time.Second        // a retry that is cut off sooner than this does not count as hung
)

// An attempt is one run of the check, or of the command of Config.Ready.
type attempt struct {
	output  []Event
	passed  bool
	fatal   bool   // it exited with the condition's fatalExit
	stopped bool   // it was killed at the timeout
	status  string // its exit code or signal
}

// A condition is a shell command that is retried on the check's host until it passes.
type condition struct {
	name      string
	line      string
	timeout   time.Duration
	after     string // the event that precedes the first attempt
	fatalExit int    // an exit code that ends the retries, or 0
}

// errNotReady ends a test whose programs did not become ready. Its results contain the reason.
var errNotReady = errors.New("the programs are not ready")

// awaitReady repeats Config.Ready until it passes or Config.ReadyTimeout expires.
func (l *lab) awaitReady(ctx context.Context) error {
	l.emit(Event{Type: Note, Text: fmt.Sprintf("waiting up to %s until the programs are ready", shortDuration(l.ReadyTimeout))})
	passed, err := l.await(ctx, condition{name: readyName, line: l.Ready, timeout: l.ReadyTimeout, after: "the start"})
	if err != nil {
		return err
	}
	if !passed {
		return errNotReady
	}
	l.result.Output = nil
	l.emit(Event{Type: Note, Text: "the programs are ready; the times of the plan count from now"})
	return nil
}

// awaitCheck repeats the check until it passes, exits with Config.FatalExit, or Config.Settle expires.
func (l *lab) awaitCheck(ctx context.Context) error {
	l.emit(Event{Type: Note, Text: fmt.Sprintf("all faults are over; the check has %s to pass", shortDuration(l.Settle))})
	_, err := l.await(ctx, condition{name: checkName, line: l.Check, timeout: l.Settle, after: "the faults", fatalExit: l.FatalExit})
	return err
}

// await repeats a command until it passes, fails fatally or times out, and adds its result and its last
// output to l.result. The timeline shows the first attempt, the last, and some in between, except for
// those identical to the previous one.
func (l *lab) await(ctx context.Context, c condition) (passed bool, err error) {
	began := time.Now()
	settling, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	var last, shown attempt
	showIfNew := func() {
		if !reflect.DeepEqual(last, shown) {
			l.show(c.name, last)
			shown = last
		}
	}
	sometimes := rate.Sometimes{Interval: showInterval}
	count := 0
	for {
		started := time.Now()
		a, err := l.attempt(settling, c)
		if err != nil {
			return false, fmt.Errorf("starting --%s: %w", c.name, err)
		}
		if a.stopped && count > 0 && time.Since(started) < minHangTime {
			break
		}
		count++
		last = a
		sometimes.Do(showIfNew)
		if a.passed || a.fatal || clock.Sleep(settling, retryInterval) != nil {
			break
		}
	}
	showIfNew()
	l.result.Output = last.output
	limit := shortDuration(c.timeout)
	result := report.Check{Name: c.name, Want: "exit code 0 within " + limit, OK: last.passed}
	switch {
	case last.passed:
		result.Got = fmt.Sprintf("passed %.1f s after %s, at attempt %d", time.Since(began).Seconds(), c.after, count)
	case last.fatal:
		result.Got = fmt.Sprintf("attempt %d ended with %s, which is fatal (--fatal-exit)", count, last.status)
	case ctx.Err() != nil:
		return false, ctx.Err()
	case last.stopped:
		result.Got = fmt.Sprintf("did not pass within %s: attempt %d hung, and was stopped", limit, count)
	default:
		result.Got = fmt.Sprintf("did not pass within %s: attempt %d ended with %s", limit, count, last.status)
	}
	l.result.Checks = append(l.result.Checks, result)
	return last.passed, nil
}

// attempt runs a command once, until it exits or ctx is canceled. It then kills everything that the
// command started.
func (l *lab) attempt(ctx context.Context, c condition) (attempt, error) {
	var mu sync.Mutex // guards lines, as a process that has left the host may still print
	var lines tail
	p, err := l.checker.start([]string{shellPath, "-c", c.line}, func(line []byte) {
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
	return attempt{
		output:  lines.drain(c.name),
		passed:  p.status == 0,
		fatal:   c.fatalExit != 0 && p.status.ExitStatus() == c.fatalExit,
		stopped: p.wasKilled(),
		status:  describeStatus(p.status),
	}, nil
}

// show adds an attempt to the timeline.
func (l *lab) show(source string, a attempt) {
	for _, e := range a.output {
		l.emit(e)
	}
	switch {
	case a.passed:
		l.emit(Event{Type: Note, Source: source, Text: "passed"})
	case a.stopped:
		l.emit(Event{Type: Failed, Source: source, Text: "killed before it finished"})
	default:
		l.emit(Event{Type: Failed, Source: source, Text: "ended with " + a.status})
	}
}
