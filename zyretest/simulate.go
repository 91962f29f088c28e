package zyretest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime/pprof"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/zyretest/memnet"
)

// Simulate calls the test function with a LAN that has no hosts yet, and stops all programs when the
// function returns. It runs in a testing/synctest bubble: virtual time starts in the year 2000, and
// advances whenever all goroutines are blocked, so time.Sleep takes no real time. Call t.Run and
// t.Parallel outside of Simulate.
//
// The seed determines the faults of Chaos, the network delays, and this library's random choices. If the
// test fails, Simulate logs the seed, the faults, and the command that reproduces them. Goroutine
// scheduling can still differ between runs; go test -cpu 1 minimizes that.
//
// The test fails, and names the host, if a program panics, leaks a goroutine, uses a real socket,
// or blocks virtual time. It also fails if a program returns an error before its context is
// canceled, or is still running five virtual minutes afterwards. A panic in a goroutine that the
// program has started terminates the process; the first line of its stack trace shows the host and
// the seed. If time.AfterFunc started a leaked goroutine, the report shows its stack but not its
// host.
//
// Simulate detects real sockets in three ways. It blocks dials that use the host's context or the
// default HTTP client. It fails the test if a goroutine waits for a socket for two seconds of real
// time. It also looks for sockets that were left open, except on Windows or when other code runs
// concurrently with the simulation. A short-lived connection from net.Dial can go undetected.
func Simulate(t *testing.T, seed uint64, test func(t *testing.T, lan *LAN)) {
	t.Helper()
	if virtual.Active() {
		t.Fatal("zyretest: Simulate within a simulation: add hosts to its LAN instead")
	}
	l := &LAN{
		seed:     seed,
		dir:      t.TempDir(),
		net:      memnet.New(seed),
		rng:      rand.New(rand.NewPCG(seed, 0)),
		sockets:  watchSockets(),
		watchdog: watchdog{failedBefore: t.Failed(), never: make(chan struct{})},
	}
	// The bubble gets a goroutine of its own, which the test can abandon if time stops.
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer virtual.Begin()()
		defer l.recoverDeadlock(t)
		l.labels = pprof.WithLabels(context.Background(), pprof.Labels("seed", fmt.Sprint(seed), "test", t.Name()))
		pprof.SetGoroutineLabels(l.labels)
		synctest.Test(t, func(t *testing.T) { l.play(t, test) })
	}()
	if err := l.watchdog.wait(t, ended); err != nil {
		l.watchdog.abandon()
		t.Error(err)
	}
	if t.Failed() {
		t.Fatal(l.faultLog.report(seed, t.Name()))
	}
	if l.t.Skipped() {
		t.SkipNow()
	}
}

// play runs the test within the bubble.
func (l *LAN) play(t *testing.T, test func(*testing.T, *LAN)) {
	l.t = t
	l.faultLog.began = time.Now()
	l.watchdog.start()
	t.Cleanup(l.checkLeaks) // it runs after the cleanups of the test
	defer l.stopAll()
	defer func() {
		if cause := recover(); cause != nil {
			t.Errorf("the test panicked: %s", describePanic(cause))
		}
	}()
	test(t, l)
}

// recoverDeadlock turns the panic of synctest about waiting goroutines into a failure.
func (l *LAN) recoverDeadlock(t *testing.T) {
	cause := recover()
	if cause == nil || l.leaked.Load() {
		return
	}
	t.Errorf("%v\n%s", cause, describe(l.watchdog.goroutines()))
}

// stopAll stops all programs at the same time.
func (l *LAN) stopAll() {
	synctest.Wait()
	l.note("end of the test")
	for _, r := range l.runs {
		r.cancel()
	}
	for _, r := range l.runs {
		r.wait()
	}
}

// checkLeaks fails the test if any goroutines remain after a grace period.
func (l *LAN) checkLeaks() {
	synctest.Sleep(stopTimeout)
	var left []goroutine
	for _, g := range l.watchdog.goroutines() {
		if !strings.Contains(g.stack, "zyretest.(*LAN).checkLeaks") {
			left = append(left, g)
		}
	}
	if len(left) > 0 {
		l.leaked.Store(true)
		l.t.Errorf("goroutines have leaked: they are still running %v after all programs have exited. "+
			"Close each node and its layers, and stop goroutines when the context is done.\n%s", stopTimeout, describe(left))
	}
}
