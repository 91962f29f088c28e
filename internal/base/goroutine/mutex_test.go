package goroutine

import (
	"io"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// recorder is a Mutex that records its faults.
type recorder struct {
	Mutex
	faultsMu sync.Mutex
	faults   []Fault
	detail   string
}

func newRecorder(t *testing.T) *recorder {
	r := new(recorder)
	r.Report = func(fault Fault, detail string) {
		r.faultsMu.Lock()
		defer r.faultsMu.Unlock()
		r.faults = append(r.faults, fault)
		r.detail = detail
	}
	t.Cleanup(r.StopWatchdog)
	return r
}

func (r *recorder) run(f func()) {
	r.Lock()
	defer r.Unlock()
	r.Call(f)
}

func (r *recorder) want(t *testing.T, detail string, faults ...Fault) {
	t.Helper()
	r.faultsMu.Lock()
	defer r.faultsMu.Unlock()
	if !slices.Equal(r.faults, faults) || !strings.Contains(r.detail, detail) {
		t.Errorf("faults %v with %q, want %v with %q", r.faults, r.detail, faults, detail)
	}
}

// atDepth calls f below many stack frames.
func atDepth(depth int, f func()) {
	if depth == 0 {
		f()
		return
	}
	atDepth(depth-1, f)
}

func TestLockAbandonsItsOwnCallback(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // time stands still, so detection must not need a timeout
		for _, depth := range []int{0, 55, 60, 64, 200} {
			r := newRecorder(t)
			r.run(func() {
				atDepth(depth, r.Lock)
				t.Error("the callback continued")
			})
			r.run(func() {})
			r.want(t, "TestLockAbandonsItsOwnCallback", Reentered)
		}
	})
}

func TestCallbackMayLockAnotherMutex(t *testing.T) {
	a, b := newRecorder(t), newRecorder(t)
	count := 0 // guarded by b
	increment := func() {
		count++
		runtime.Gosched()
	}
	var wg sync.WaitGroup
	for range 1000 {
		wg.Go(func() { a.run(func() { b.run(increment) }) })
		wg.Go(func() { b.run(increment) })
	}
	wg.Wait()
	if count != 2000 {
		t.Errorf("%d callbacks ran, want 2000", count)
	}
	a.want(t, "")
	b.want(t, "")
}

func TestSimultaneousReentries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var inside, done sync.WaitGroup
		inside.Add(2)
		for _, r := range []*recorder{newRecorder(t), newRecorder(t)} {
			done.Go(func() {
				r.run(func() {
					inside.Done()
					inside.Wait()
					r.Lock()
				})
				r.want(t, "", Reentered)
			})
		}
		done.Wait()
	})
}

func TestReentryBesideABlockedCallback(t *testing.T) {
	long.Only(t)
	blocked, r := newRecorder(t), newRecorder(t)
	r.StopWatchdog() // the detection takes as long as blockedAfter
	inside := make(chan struct{})
	var done sync.WaitGroup
	done.Go(func() {
		blocked.run(func() {
			inside <- struct{}{}
			<-inside
		})
	})
	<-inside
	r.run(r.Lock)
	close(inside)
	done.Wait()
	r.want(t, "", Reentered)
}

func TestCallRecovers(t *testing.T) {
	r := newRecorder(t)
	r.run(func() { panic("boom") })
	r.want(t, "boom", Panicked)

	var wg sync.WaitGroup
	wg.Go(func() { r.run(runtime.Goexit) })
	wg.Wait()
	r.want(t, "runtime.Goexit\n", Panicked, Panicked)

	defer func() {
		if got := recover(); got != "invariant: broken" {
			t.Errorf("recovered %v, want the broken invariant", got)
		}
	}()
	r.run(func() { panic("invariant: broken") })
}

func TestWatchdog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRecorder(t)
		takes := func(d time.Duration) { r.run(func() { <-time.After(d) }) }
		for range 5 {
			takes(blockedAfter - time.Millisecond)
		}
		r.want(t, "")
		takes(5 * blockedAfter)
		r.want(t, "", Blocked)
		takes(blockedAfter + time.Millisecond)
		r.want(t, "", Blocked, Blocked)
		r.StopWatchdog()
		takes(5 * blockedAfter)
		r.want(t, "", Blocked, Blocked)
	})
}

func TestCallDoesNotAllocate(t *testing.T) {
	r := newRecorder(t)
	count := 0
	if allocs := testing.AllocsPerRun(100, func() { r.run(func() { count++ }) }); allocs != 0 {
		t.Errorf("%v allocations, want none", allocs)
	}
}

func TestAnIdleWatchdogIsNotRescheduled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRecorder(t)
		r.run(func() {})
		<-time.After(10 * blockedAfter)
		if r.watching.Load() || r.InCallback() {
			t.Error("the mutex behaves as if a callback were running")
		}
		r.want(t, "")
	})
}

func TestAStoppedWatchdogStaysStopped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		unused, r := newRecorder(t), newRecorder(t)
		unused.StopWatchdog()
		unused.run(func() {})
		r.run(func() {
			r.StopWatchdog()
			r.checkBlocked() // as if the timer had fired just before
		})
		if unused.watchdog != nil || r.watchdog.Stop() {
			t.Error("a timer is running")
		}
		r.want(t, "")
	})
}

func TestAPanicWithAnErrorIsReported(t *testing.T) {
	r := newRecorder(t)
	r.run(func() { panic(io.EOF) })
	r.want(t, "EOF", Panicked)
}

func TestAnotherGoroutineIsNotInTheCallback(t *testing.T) {
	r := newRecorder(t)
	r.StopWatchdog()
	r.run(func() {
		inside := make(chan bool)
		go func() { inside <- r.InCallback() }()
		if <-inside {
			t.Error("InCallback is true outside the callback")
		}
	})
}
