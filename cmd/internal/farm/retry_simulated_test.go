//go:build long

package farm

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyretest"
)

// addCustom adds a worker with a workspace and its own command, and returns its number of tasks.
func addCustom(t *testing.T, lan *zyretest.LAN, name string, slots int, command func(context.Context, *Task) error) *atomic.Int32 {
	tasks := new(atomic.Int32)
	dir := t.TempDir()
	addConfigured(lan, name, func(ctx context.Context, _ string) WorkerConfig {
		counted := func(ctx context.Context, task *Task) error {
			tasks.Add(1)
			return command(ctx, task)
		}
		return WorkerConfig{Slots: slots, Run: counted, AllowSetup: true, Workspace: check.Must(tree.OpenWorkspace(ctx, dir, spaceLimit))}
	})
	return tasks
}

func exitWith(code int, stdout string) func(context.Context, *Task) error {
	return func(_ context.Context, t *Task) error {
		time.Sleep(100 * time.Millisecond)
		if stdout != "" {
			fmt.Fprint(t.Stdout, stdout)
		}
		return &execute.FailedError{Code: code}
	}
}

func cannotStart(context.Context, *Task) error {
	return &execute.StartError{Err: errors.New("wrong CPU")}
}

const notFound = "the command ended with exit code 127"

func TestOneBrokenWorker(t *testing.T) {
	long.ParallelIfQuick(t)
	const flaky = slept + " it first failed on bad 626164: " + notFound
	for name, c := range map[string]struct {
		command func(context.Context, *Task) error
		cfg     Config
		tasks   int32
		want    map[string]int
	}{
		"not started":           {cannotStart, Config{}, 1, map[string]int{slept: 20}},
		"may have started":      {exitWith(127, ""), Config{}, 3, map[string]int{slept: 17, "failed: " + notFound: 3}},
		"idempotent":            {exitWith(126, ""), Config{Idempotent: true}, 3, map[string]int{slept: 20}},
		"retries":               {exitWith(127, ""), Config{Retries: 1}, 3, map[string]int{slept: 20}},
		"may have run tests":    {exitWith(127, "x"), Config{Idempotent: true}, 3, map[string]int{slept: 17, "failed: x " + notFound: 3}},
		"retries, after output": {exitWith(127, "x"), Config{Retries: 1}, 3, map[string]int{slept: 17, flaky: 3}},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
				addWorker(lan, "good", 1, false)
				tasks := addCustom(t, lan, "bad", 1, c.command)
				r := start(t.Context(), caller, c.cfg, 20, "sleep 1s")
				r.want(t, "", c.want)
				if tasks.Load() != c.tasks || r.countNotices("bad 626164 gets no more jobs") != 1 {
					t.Errorf("%d tasks; notices %q", tasks.Load(), r.notices)
				}
			})
		})
	}
}

func TestRealFailuresDoNotExcludeAWorker(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addWorker(lan, "good", 1, false)
		addCustom(t, lan, "strict", 1, func(ctx context.Context, task *Task) error {
			time.Sleep(time.Second)
			if task.Job <= 2 {
				return exitWith(1, "")(ctx, task)
			}
			return exitWith(127, "")(ctx, task)
		})
		r := start(t.Context(), caller, Config{Idempotent: true}, 10, "sleep 1m")
		r.want(t, "", map[string]int{slept: 1, "failed: the command ended with exit code 1": 1, "failed: " + notFound: 8})
	})
}

func TestACommandThatStartsNowhereFailsEveryJob(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addCustom(t, lan, "a", 1, cannotStart)
		addCustom(t, lan, "b", 1, cannotStart)
		r := start(t.Context(), caller, Config{Wait: time.Hour}, 9, "x")
		r.want(t, "", map[string]int{"failed: wrong CPU": 9})
		r.wantWithin(t, 2*time.Second)
	})
}

func TestABrokenWorkerDoesNotInheritTheJobsOfALostOne(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		good := addWorker(lan, "good", 1, false)
		addCustom(t, lan, "bad", 1, cannotStart)
		r := start(t.Context(), caller, Config{}, 9, "sleep 10s")
		time.Sleep(15 * time.Second)
		good.Kill()
		r.want(t, "cannot start the command: wrong CPU", map[string]int{slept: 1, "in doubt: begun its worker was lost": 1})
	})
}

func TestRetries(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		a := addCustom(t, lan, "a", 1, exitWith(1, ""))
		r := start(t.Context(), caller, Config{Retries: 2}, 1, "x")
		r.want(t, "", map[string]int{"failed: the command ended with exit code 1": 1})
		if got := r.results[1]; a.Load() != 3 || len(got.Retried) != 2 || got.IsFlaky {
			t.Errorf("on a single worker: %d attempts, %+v", a.Load(), got)
		}

		addWorker(lan, "b", 1, false)
		time.Sleep(2 * time.Second)
		r = start(t.Context(), caller, Config{Retries: 1, FailFast: true}, 2, "sleep 1m")
		r.want(t, "", map[string]int{slept: 1, slept + " it first failed on a 610000: the command ended with exit code 1": 1})
		if r.results[1].IsFlaky == r.results[2].IsFlaky {
			t.Errorf("exactly one job is flaky: %+v", r.results)
		}
	})
}

func TestAFailureSurvivesAnInterruptedRetry(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addCustom(t, lan, "a", 1, exitWith(1, "why"))
		addWorker(lan, "b", 1, false)
		time.Sleep(2 * time.Second)
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(time.Minute, cancel)
		start(ctx, caller, Config{Retries: 1}, 2, "sleep 1h").want(t, "interrupted", map[string]int{
			"failed: why the command ended with exit code 1": 1, "stopped: begun it was still running when the run ended": 1,
		})
	})
}

func TestFailFast(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addWorker(lan, "w", 2, false)
		start(t.Context(), caller, Config{FailFast: true}, 1, "sleep 1h\nfail\nsleep 1s").want(t, "job 2 did not pass", map[string]int{
			"failed: oh no the command ended with exit code 3": 1, "stopped: begun it was still running when the run ended": 1,
		})
	})
}

func TestABrokenWorkerDoesNotUseUpARetry(t *testing.T) {
	for _, broken := range []func(context.Context, *Task) error{cannotStart, exitWith(127, "")} {
		simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
			good := addCustom(t, lan, "good", 1, exitWith(1, ""))
			time.Sleep(2 * time.Second)
			r := start(t.Context(), caller, Config{Retries: 1}, 1, "x")
			time.Sleep(200 * time.Millisecond)
			bad := addCustom(t, lan, "bad", 1, broken)
			r.want(t, "", map[string]int{"failed: the command ended with exit code 1": 1})
			if good.Load() != 2 || bad.Load() == 0 {
				t.Errorf("%d attempts on the good worker, and %d on the broken one", good.Load(), bad.Load())
			}
		})
	}
}

func TestARepairedWorkerGetsJobsAgain(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addWorker(lan, "good", 1, false)
		repairedAt := time.Now().Add(90 * time.Second)
		tasks := addCustom(t, lan, "bad", 1, func(ctx context.Context, task *Task) error {
			if time.Now().Before(repairedAt) {
				return cannotStart(ctx, task)
			}
			return perform(ctx, task)
		})
		r := start(t.Context(), caller, Config{}, 20, "sleep 10s")
		r.want(t, "", map[string]int{slept: 20})
		if r.byName["bad"] < 3 {
			t.Errorf("the repaired worker ran %d jobs, want at least 3", r.byName["bad"])
		}
		if failed := int(tasks.Load()) - r.byName["bad"]; failed != 2 {
			t.Errorf("%d jobs did not start, want the first and one probe", failed)
		}
	})
}

func TestAContendedWorkerIsAvoidedOnlyForAWhile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		idle, loaded := new(worker), &worker{running: 3}
		idle.markBusy()
		if idle.isBetterThan(loaded) {
			t.Error("a worker that has just rejected a job is preferred")
		}
		time.Sleep(contendedTime)
		if !idle.isBetterThan(loaded) {
			t.Error("an idle worker is still avoided")
		}
	})
}
