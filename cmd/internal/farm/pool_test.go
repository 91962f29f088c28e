package farm

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// newDispatcher returns a dispatcher that is not running, and the observer that it reports to.
func newDispatcher(cfg Config, workers ...*worker) (*dispatcher, *run) {
	r := new(run)
	return &dispatcher{cfg: cfg, observer: r, workers: workers, input: &input{}, running: map[*attempt]bool{}}, r
}

func newWorker(name string) *worker {
	return &worker{peer: zyre.Peer{ID: zyre.ID{0xab}, Name: name}, phase: ready, slots: 1, release: func() {}}
}

func TestTheCapacityEstimate(t *testing.T) {
	w := newWorker("plain")
	saturate := func(want int) {
		t.Helper()
		w.running = w.slots
		if w.raiseEstimate(); w.slots != want {
			t.Fatalf("%d slots, want %d", w.slots, want)
		}
	}
	for _, want := range []int{2, 4, 8, 16, 32, 64, 64} {
		saturate(want)
	}
	w.running = 5
	if w.markBusy(); w.slots != 5 || !w.isPaused || !w.isContended() {
		t.Fatalf("after a rejection: %+v", w)
	}
	saturate(6)
	w.running = 5
	if w.raiseEstimate(); w.slots != 6 {
		t.Errorf("the estimate rose to %d although a slot was free", w.slots)
	}
	w.running = 0
	if w.markBusy(); w.slots != 1 {
		t.Errorf("a node that rejects its only job has %d slots", w.slots)
	}

	w.caps.isFarmWorker = true
	w.slots = 3
	w.markBusy()
	saturate(3) // An advertised capacity never changes.
}

func TestFreeWorker(t *testing.T) {
	for name, workers := range map[string][]*worker{
		"less loaded":    {{phase: ready, slots: 4, running: 2}, {phase: ready, slots: 4, running: 1}},
		"not contended":  {{phase: ready, slots: 4, rejectedAt: time.Now()}, {phase: ready, slots: 4, running: 3}},
		"not full":       {{phase: ready, slots: 1, running: 1}, {phase: ready, slots: 4, running: 3}},
		"not paused":     {{phase: ready, slots: 4, isPaused: true}, {phase: ready, slots: 4, running: 3}},
		"not setting up": {{phase: preparing, slots: 4}, {phase: ready, slots: 4, running: 3}},
		"not unusable":   {{phase: unusable, slots: 4}, {phase: ready, slots: 4, running: 3}},
	} {
		want := workers[1]
		d, _ := newDispatcher(Config{}, workers...)
		first := d.freeWorker(&Job{})
		slices.Reverse(workers)
		if first != want || d.freeWorker(&Job{}) != want {
			t.Errorf("did not choose the worker that is %s", name)
		}
	}
}

func TestAnUnusableWorkerIsReportedOncePerReason(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorker("w")
		d, r := newDispatcher(Config{}, w)
		for _, reason := range []string{"disk full", "disk full", "too large"} {
			d.applyUpdate(update{worker: w, err: errors.New(reason)})
		}
		if want := []string{"w AB0000 gets no jobs: disk full", "w AB0000 gets no jobs: too large"}; !slices.Equal(r.notices, want) {
			t.Errorf("notices: %q", r.notices)
		}
		if w.phase != unusable || time.Until(w.retryAt) != 30*time.Second || d.hadWorker {
			t.Errorf("phase %v, retry in %v", w.phase, time.Until(w.retryAt))
		}
		isCanceled := false
		w.release = func() { isCanceled = true }
		if d.applyUpdate(update{worker: w, err: errLost}); len(d.workers) != 0 || !isCanceled || len(r.notices) != 2 {
			t.Errorf("a lost worker: %d in the pool, setup canceled: %v, notices %q", len(d.workers), isCanceled, r.notices)
		}
	})
}

func TestTheErrorListsALimitedNumberOfWorkers(t *testing.T) {
	d, _ := newDispatcher(Config{})
	for i := range 6 {
		d.workers = append(d.workers, &worker{phase: unusable, lastErr: fmt.Errorf("reason %d", i)})
	}
	if text := d.noWorkerError().Error(); !strings.HasSuffix(text, "reason 4)") || !strings.Contains(text, "reason 0;") {
		t.Error(text)
	}
}
