package farm

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

// finish starts job number on w, and ends it as described by a.
func finish(ctx context.Context, d *dispatcher, w *worker, number int, a attempt) error {
	a.Job = &Job{Number: number, rank: number}
	a.worker = w
	w.running++
	d.running[&a] = true
	return d.finishAttempt(ctx, &a)
}

func queued(d *dispatcher) (numbers []int) {
	for _, job := range d.queue {
		numbers = append(numbers, job.Number)
	}
	return numbers
}

func TestRejectedJobsAreRequeuedInOrder(t *testing.T) {
	w := newWorker("w")
	d, r := newDispatcher(Config{}, w)
	d.running[new(attempt)] = true
	finish(t.Context(), d, w, 5, attempt{rejection: rejectedBusy})
	if len(r.notices) != 0 {
		t.Errorf("while another job runs: %q", r.notices)
	}
	clear(d.running)
	finish(t.Context(), d, w, 2, attempt{rejection: rejectedBusy})
	finish(t.Context(), d, w, 9, attempt{rejection: rejectedBusy})
	if !slices.Equal(queued(d), []int{2, 5, 9}) || len(r.lines) != 0 || w.running != 0 || d.queue[0].losses != 0 {
		t.Errorf("queue %v, results %q, %d running", queued(d), r.lines, w.running)
	}
	if !slices.Equal(r.notices, []string{"waiting for w AB0000, which is busy"}) || !w.isContended() {
		t.Errorf("notices %q, contended %v", r.notices, w.isContended())
	}
	if finish(t.Context(), d, w, 1, attempt{Verdict: OK}); w.isContended() {
		t.Error("the worker is still contended after it finished a job")
	}
}

func TestOnlyACurrentRejectionDropsAWorker(t *testing.T) {
	w := newWorker("w")
	w.caps.runID = "new"
	d, _ := newDispatcher(Config{}, w)
	finish(t.Context(), d, w, 1, attempt{rejection: rejectedGone, caps: capabilities{runID: "old"}})
	w.phase = unusable
	finish(t.Context(), d, w, 2, attempt{rejection: rejectedGone, caps: w.caps})
	if len(d.workers) != 1 {
		t.Fatal("an outdated rejection dropped the worker")
	}
	w.phase = ready
	if finish(t.Context(), d, w, 3, attempt{rejection: rejectedGone, caps: w.caps}); len(d.workers) != 0 || len(d.queue) != 3 {
		t.Errorf("%d workers, queue %v", len(d.workers), queued(d))
	}
}

func TestADeniedCallAbortsTheRun(t *testing.T) {
	w := newWorker("w")
	d, _ := newDispatcher(Config{}, w)
	if err := finish(t.Context(), d, w, 1, attempt{rejection: rejectedByRoster, err: access.ErrDenied}); !errors.Is(err, access.ErrDenied) {
		t.Errorf("got %v", err)
	}
}

func TestALostJobIsNotRetriedAfterAnInterrupt(t *testing.T) {
	w := newWorker("w")
	d, r := newDispatcher(Config{Idempotent: true}, w)
	ctx, cancel := context.WithCancel(t.Context())
	finish(ctx, d, w, 1, attempt{Verdict: InDoubt})
	cancel()
	finish(ctx, d, w, 2, attempt{Verdict: InDoubt})
	if !slices.Equal(queued(d), []int{1}) || !slices.Equal(r.numbers, []int{2}) || r.countNotices("retrying job 1") != 1 {
		t.Errorf("queue %v, results %v, notices %q", queued(d), r.numbers, r.notices)
	}
}

func TestTheWaitForAWorker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, _ := newDispatcher(Config{Wait: time.Second})
		checkAfter := func(delay time.Duration, wantErr bool, when string) {
			t.Helper()
			<-time.After(delay)
			if err := d.checkWorkers(); (err != nil) != wantErr {
				t.Fatalf("%s: %v", when, err)
			}
		}
		checkAfter(0, false, "without jobs")
		checkAfter(time.Hour, false, "without jobs")
		d.queue = []*Job{{}}
		checkAfter(0, false, "at first")
		d.running[new(attempt)] = true
		checkAfter(time.Hour, false, "while a job runs")
		clear(d.running)
		checkAfter(0, false, "when the wait restarts")
		checkAfter(time.Second-1, false, "just before the limit")
		checkAfter(1, true, "at the limit")
		d.workers = []*worker{{phase: preparing}}
		checkAfter(time.Hour, false, "during a setup")
		d.workers[0].phase = unusable
		checkAfter(0, true, "after the setup failed")
		d.workers[0].phase = ready
		checkAfter(0, false, "with a busy worker")
	})
}

func TestStatus(t *testing.T) {
	d, _ := newDispatcher(Config{}, newWorker("idle"), &worker{}, &worker{})
	for _, w := range d.workers {
		w.sent.Store(10)
		w.isSending.Store(w.phase == preparing)
	}
	for range 3 {
		d.running[new(attempt)] = true
	}
	d.input.count.Store(7)
	if got, want := d.status(), (Status{Read: 7, Running: 3, Workers: 1, Sending: 2, Sent: 20}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestACanceledInputIsNotFinished(t *testing.T) {
	d, _ := newDispatcher(Config{})
	if d.isFinished() {
		t.Error("finished with unread lines")
	}
	if d.input.reachedEOF.Store(true); !d.isFinished() {
		t.Error("not finished at EOF")
	}
}

func TestTheOrderInWhichWorkersAreChosen(t *testing.T) {
	bestFirst := []*worker{{}, {running: 1}, {rejectedAt: time.Now()}, {isStopping: true}, {isStopping: true, running: 1}}
	for i, a := range bestFirst {
		for j, b := range bestFirst {
			if a.isBetterThan(b) != (i < j) {
				t.Errorf("worker %d is better than worker %d: %t", i, j, a.isBetterThan(b))
			}
		}
	}
}

func TestWhichEarlierAttemptsAreReported(t *testing.T) {
	here := zyre.Peer{ID: zyre.ID{1}}
	final := &attempt{Worker: here}
	for name, c := range map[string]struct {
		earlier attempt
		want    bool
	}{
		"in doubt, without output":       {attempt{Verdict: InDoubt, launch: notLaunched}, true},
		"in doubt, with output":          {attempt{Verdict: InDoubt, Output: Output{textBytes: 1}}, true},
		"a missing tool elsewhere":       {attempt{Verdict: Failed, launch: toolMissing}, false},
		"the same after output":          {attempt{Verdict: Failed, launch: toolMissing, hasStdout: true}, true},
		"a missing tool on that machine": {attempt{Verdict: Failed, Worker: here, launch: toolMissing}, true},
	} {
		if got := c.earlier.isWorthReporting(final); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
