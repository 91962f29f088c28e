package farm

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

const slept = "ok: begun ended"

func TestAllSlotsStayBusyAlsoOfLateWorkers(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addWorker(lan, "early", 8, false)
		r := start(t.Context(), caller, Config{}, 5*8+4*10, "sleep 10s")
		time.Sleep(10 * time.Second)
		addWorker(lan, "late", 10, false)
		r.want(t, "", map[string]int{slept: 80})
		r.wantWithin(t, 52*time.Second)
	})
}

func TestJobsBoundsWhatRunsAtOnce(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addWorker(lan, "w", 8, false)
		r := start(t.Context(), caller, Config{Jobs: 2}, 6, "sleep 10s")
		r.want(t, "", map[string]int{slept: 6})
		if r.took.Truncate(10*time.Second) != 30*time.Second {
			t.Errorf("the run has taken %v", r.took)
		}
	})
}

func TestFailuresHaveTheirOutputAndReason(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addWorker(lan, "w", 1, false)
		r := start(t.Context(), caller, Config{Timeout: 5 * time.Second, Idempotent: true}, 1, "fail\nsleep 1h\nsleep 4s")
		r.want(t, "", map[string]int{
			"failed: oh no the command ended with exit code 3": 1, "failed: begun the command was stopped after --timeout 5s": 1, slept: 1,
		})
	})
}

func TestTheJobsOfALostWorker(t *testing.T) {
	long.ParallelIfQuick(t)
	for name, lose := range map[string]func(*zyretest.Host){"killed": (*zyretest.Host).Kill, "powered off": (*zyretest.Host).PowerOff} {
		for idempotent, want := range map[bool]map[string]int{
			true:  {slept: 12},
			false: {slept: 10, "in doubt: begun its worker was lost": 2},
		} {
			t.Run(name, func(t *testing.T) {
				simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
					addWorker(lan, "stays", 2, false)
					lost := addWorker(lan, "lost", 2, false)
					r := start(t.Context(), caller, Config{Idempotent: idempotent}, 12, "sleep 10s")
					time.Sleep(15 * time.Second)
					lose(lost)
					r.want(t, "", want)
				})
			})
		}
	}
}

func TestAWorkerThatEndsFinishesItsJobs(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addWorker(lan, "stays", 1, true)
		ends := addWorker(lan, "ends", 2, true)
		r := start(t.Context(), caller, Config{Tree: snapshot(t, "x")}, 8, "sleep 3s")
		time.Sleep(4 * time.Second)
		ends.Stop()
		r.want(t, "", map[string]int{slept: 8})
		if r.byName["ends"] != 4 {
			t.Errorf("jobs by worker: %v", r.byName)
		}
	})
}

func TestARunEndsWithoutWorkers(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		start(t.Context(), caller, Config{}, 0, "").want(t, "", nil)
		start(t.Context(), caller, Config{}, 1, "x").want(t, "no node accepts jobs", nil)
		w := addWorker(lan, "w", 1, false)
		r := start(t.Context(), caller, Config{Idempotent: true}, 5, "sleep 10s")
		time.Sleep(15 * time.Second)
		w.Kill()
		r.want(t, "all workers were lost", map[string]int{slept: 1, "in doubt: begun its worker was lost, and no other worker took over": 1})
		r.wantWithin(t, 21*time.Second)
	})
}

func TestAJobLosesABoundedNumberOfWorkers(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		w := addWorker(lan, "w", 1, false)
		r := start(t.Context(), caller, Config{Idempotent: true}, 1, "sleep 1m")
		for range maxLosses {
			time.Sleep(10 * time.Second)
			w.Kill()
			w.Start()
		}
		r.want(t, "", map[string]int{"in doubt: begun 5 workers were lost while running it": 1})
	})
}

func TestAnInterruptStopsTheJobs(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addWorker(lan, "w", 2, false)
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(5*time.Second, cancel)
		start(ctx, caller, Config{}, 9, "sleep 1h").want(t, "interrupted", map[string]int{"stopped: begun it was still running when the run ended": 2})
		r := start(t.Context(), caller, Config{}, 2, "sleep 1s")
		r.want(t, "", map[string]int{slept: 2})
		r.wantWithin(t, 2*time.Second+lifecycle.SignalGap)
	})
}

func TestCallersTakeTurns(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addWorker(lan, "w", 1, false)
		other := meshtest.AddHost(lan, "other")
		long := start(t.Context(), caller, Config{}, 100, "sleep 530ms")
		time.Sleep(5 * time.Second)
		short := start(t.Context(), other, Config{}, 5, "sleep 530ms")
		short.want(t, "", map[string]int{slept: 5})
		short.wantWithin(t, 7*time.Second)
		began := time.Now()
		if _, err := other.Mesh.Call(t.Context(), "test", nil); err != nil || time.Since(began) > time.Second {
			t.Errorf("an ordinary call has taken %v: %v", time.Since(began), err)
		}
		long.want(t, "", map[string]int{slept: 100})
	})
}

func TestAnyInstanceTakesJobs(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		var calls atomic.Int32
		check.Must(meshtest.AddHost(lan, "plain").Mesh.Serve("test", func(_ context.Context, r *service.Request) ([]byte, error) {
			calls.Add(1)
			time.Sleep(10 * time.Second)
			return r.Body, nil
		}, service.Parallel(12), service.Waiting(0))) // One caller gets three places.
		r := start(t.Context(), caller, Config{}, 9, "hello")
		r.want(t, "", map[string]int{"ok: hello": 9})
		r.wantWithin(t, 32*time.Second)
		start(t.Context(), caller, Config{Tree: snapshot(t, "x")}, 1, "hello").want(t, "it was started without --workspace", nil)
		if calls.Load() != 9 {
			t.Errorf("%d calls have run", calls.Load())
		}
	})
}
