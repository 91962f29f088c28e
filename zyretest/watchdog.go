package zyretest

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// The watchdog checks once per real second. It counts checks instead of measuring time, so
// that a debugger or a suspended machine does not trigger it. These are variables so that its own tests
// can run faster.
var (
	checkInterval = time.Second
	blockedChecks = 5   // limit while no goroutine is running
	failedChecks  = 10  // limit after the test has failed
	workingChecks = 120 // limit while a goroutine is computing
)

// watchdog runs outside the bubble, and detects that virtual time has stopped advancing.
type watchdog struct {
	bubble atomic.Pointer[string]
	beats  atomic.Int64 // grows with virtual time

	failedBefore bool // the test had failed before the simulation
	abandoned    atomic.Bool
	never        chan struct{} // belongs to no bubble, so waiting for it stops virtual time
}

// start starts the heartbeat. It must be called inside the bubble.
func (w *watchdog) start() {
	w.bubble.Store(&goroutines()[0].bubble)
	w.beat()
}

// abandon stops virtual time permanently, so that the simulation does not outlive its test.
func (w *watchdog) abandon() {
	w.abandoned.Store(true)
	time.Sleep(checkInterval) // for the next beat
}

// haltIfAbandoned never returns in a simulation that was abandoned.
func (w *watchdog) haltIfAbandoned() {
	if w.abandoned.Load() {
		<-w.never
	}
}

func (w *watchdog) beat() {
	w.haltIfAbandoned()
	w.beats.Add(1)
	time.AfterFunc(time.Second, w.beat)
}

// goroutines returns the goroutines of the bubble, without those of synctest itself.
func (w *watchdog) goroutines() []goroutine {
	bubble := w.bubble.Load()
	return slices.DeleteFunc(goroutines(), func(g goroutine) bool {
		ofSynctest := strings.Contains(g.stack, "\ninternal/synctest.Run(") ||
			strings.Contains(g.stack, "\ntesting/synctest.testingSynctestTest(")
		return bubble == nil || g.bubble != *bubble || ofSynctest
	})
}

// wait blocks until ended is closed. If virtual time stops first, it returns an error that lists the
// goroutines responsible. It also returns an error if a failed test keeps running, and just before go
// test would time out.
func (w *watchdog) wait(t *testing.T, ended <-chan struct{}) error {
	deadline, _ := t.Deadline()
	var beats int64
	var still, blocked, failed int // consecutive checks
	for {
		select {
		case <-ended:
			return nil
		case <-time.After(checkInterval):
		}
		if !deadline.IsZero() && time.Until(deadline) < 2*checkInterval {
			return fmt.Errorf("go test is about to time out at %d s of virtual time: either the test is waiting for something that will never "+
				"happen, or it needs a longer -timeout\n%s", w.beats.Load(), describe(w.goroutines()))
		}
		if now := w.beats.Load(); now != beats {
			if t.Failed() && !w.failedBefore {
				failed++
			}
			if failed >= failedChecks {
				return fmt.Errorf("the test has failed but has not returned: giving up at %d s of virtual time", now)
			}
			beats = now
			still = 0
			blocked = 0
			continue
		}
		culprits := slices.DeleteFunc(w.goroutines(), goroutine.idle)
		still++
		blocked++
		if len(culprits) == 0 || slices.ContainsFunc(culprits, goroutine.working) {
			blocked = 0
		}
		var reason string
		switch {
		case slices.ContainsFunc(culprits, goroutine.usesSocket):
			reason = "a goroutine uses a real socket: " + useNetwork
		case blocked >= blockedChecks:
			reason = "a goroutine is blocked on a mutex whose holder is also blocked, or on something outside the simulation"
		case still >= workingChecks:
			reason = "a goroutine is in a busy loop or stuck in a system call"
		default:
			continue
		}
		return fmt.Errorf("virtual time is stuck at %d s, because %s\n%s", beats-1, reason, describe(culprits))
	}
}
