//go:build long

package farm

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A hookWorker runs its hooks like jobs, with perform, and records when each task begins and ends.
type hookWorker struct {
	*zyretest.Host
	mu     sync.Mutex
	events []string
}

func addHookWorker(t *testing.T, lan *zyretest.LAN) *hookWorker {
	w := new(hookWorker)
	dir := t.TempDir()
	w.Host = addConfigured(lan, "w", func(ctx context.Context, _ string) WorkerConfig {
		return WorkerConfig{Slots: 2, Run: w.perform, AllowSetup: true, Workspace: check.Must(tree.OpenWorkspace(ctx, dir, spaceLimit))}
	})
	return w
}

func (w *hookWorker) perform(ctx context.Context, t *Task) error {
	name := "job"
	if t.Hook != "" {
		name = string(t.Hook)
		t.Body = append(t.Body, t.Options.script(t.Hook)...)
	}
	w.record("<" + name)
	err := perform(ctx, t)
	if ctx.Err() != nil {
		time.Sleep(2 * time.Second) // A process needs time to exit.
		w.record("stopped")
	}
	w.record(name + ">")
	return err
}

func (w *hookWorker) record(event string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.events = append(w.events, event)
}

func (w *hookWorker) want(t *testing.T, events string) {
	t.Helper()
	w.mu.Lock()
	defer w.mu.Unlock()
	wantText(t, strings.Join(w.events, " "), events)
}

func withHooks(t *testing.T, setup, teardown string) Config {
	return Config{Tree: snapshot(t, "x"), Setup: setup, Teardown: teardown}
}

func TestARunWaitsForItsTeardown(t *testing.T) {
	long.ParallelIfQuick(t)
	for _, setup := range long.Pick([]string{"sleep 1s"}, []string{"sleep 1s", ""}) {
		simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
			w := addHookWorker(t, lan)
			r := start(t.Context(), caller, withHooks(t, setup, "sleep 5m"), 1, "sleep 1s")
			r.want(t, "", map[string]int{slept: 1})
			w.want(t, "<setup setup> <job job> <teardown teardown>")
			r.wantNotice(t, "waiting for the --teardown")
			r.wantWithin(t, 6*time.Minute)
		})
	}
}

func TestAFailedTeardownFailsTheRun(t *testing.T) {
	long.ParallelIfQuick(t)
	for teardown, notices := range map[string][]string{
		"fail":     {"--teardown on w 770000: oh no", "--teardown failed on w 770000: the command ended with exit code 3"},
		"sleep 1h": {"--teardown failed on w 770000: the command was stopped after 10m0s"},
	} {
		if teardown != "fail" && !long.Wanted() {
			continue
		}
		simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
			addHookWorker(t, lan)
			r := start(t.Context(), caller, withHooks(t, "ok", teardown), 1, "sleep 1s")
			r.want(t, "--teardown failed on 1 worker", map[string]int{slept: 1})
			r.wantNotice(t, notices...)
		})
	}
}

func TestTheTeardownFollowsAFailedSetupWithoutFailingTheRun(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		w := addHookWorker(t, lan)
		addCustom(t, lan, "good", 1, perform)
		r := start(t.Context(), caller, withHooks(t, "fail", "fail"), 1, "sleep 1m")
		time.Sleep(30 * time.Second)
		w.want(t, "<setup setup> <teardown teardown>")
		r.want(t, "", map[string]int{slept: 1})
		r.wantNotice(t, "its --setup failed", "warning: --teardown failed on w", "this does not fail the run")
	})
}

func TestAFailedSetupIsReportedEvenIfTheJobsEndBeforeItsTeardown(t *testing.T) {
	long.ParallelIfQuick(t)
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addHookWorker(t, lan)
		addCustom(t, lan, "good", 1, perform)
		r := start(t.Context(), caller, withHooks(t, "fail", "sleep 5m"), 1, "sleep 10s")
		r.want(t, "", map[string]int{slept: 1})
		r.wantNotice(t, "its --setup failed")
	})
}

func TestAWorkerCannotHoldOrFloodItsCaller(t *testing.T) {
	for notices, want := range map[int]string{0: "there was no answer within 1m0s", 1000: "gets no jobs: it sends too many notices"} {
		simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
			m := meshtest.AddHost(lan, "mock").Mesh
			succeed := func(context.Context, *service.Request) ([]byte, error) { return nil, nil }
			metadata := map[string]string{slotsKey: "1", workspaceKey: "1", optionsKey: "1", setupKey: "1", orderKey: "1", teardownKey: "1"}
			check.Must(m.Serve("test", succeed, service.Metadata(metadata), service.Also("zyre-job", "zyre-end")))
			check.Must(m.Serve("test"+treeEndpoint, func(ctx context.Context, r *service.Request) ([]byte, error) {
				for range notices {
					r.Send(ctx, []byte("nhello"))
				}
				r.Send(ctx, []byte{readyMark})
				<-ctx.Done()
				return nil, nil
			}))
			r := start(t.Context(), caller, withHooks(t, "ok", ""), 1, "job")
			r.done.Wait()
			r.wantNotice(t, want)
			r.wantWithin(t, 2*time.Minute)
			if r.countNotices("hello") > maxNotices {
				t.Errorf("%d notices", len(r.notices))
			}
		})
	}
}

func TestAnEndingRunDelaysTheNextForALimitedTime(t *testing.T) {
	w := &Worker{runs: map[runKey]*hostedRun{
		{runID: "1"}: {hasSetup: true, origin: "recent", endingSince: time.Now()},
		{runID: "2"}: {hasSetup: true, origin: "stuck", endingSince: time.Now().Add(-endTimeout)},
		{runID: "3"}: {hasSetup: true, origin: "running"},
		{runID: "4"}: {origin: "no setup", endingSince: time.Now()},
	}}
	for _, run := range w.runs {
		if got := w.isUndoingSetup(run.origin); got != (run.origin == "recent") {
			t.Errorf("%s: got %t", run.origin, got)
		}
	}
}

func TestTheTeardownFollowsAnInterrupt(t *testing.T) {
	long.ParallelIfQuick(t)
	for setup, events := range map[string]string{
		"ok":       "<setup setup> <job stopped job> <teardown teardown>",
		"sleep 1h": "<setup stopped setup> <teardown teardown>",
	} {
		simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
			w := addHookWorker(t, lan)
			ctx, cancel := context.WithCancel(t.Context())
			time.AfterFunc(time.Minute, cancel)
			start(ctx, caller, withHooks(t, setup, "sleep 1m"), 1, "sleep 1h").done.Wait()
			w.want(t, events)
		})
	}
}

func TestAnInterruptEndsTheWaitForATeardown(t *testing.T) {
	long.ParallelIfQuick(t)
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		w := addHookWorker(t, lan)
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(time.Minute, cancel)
		r := start(ctx, caller, withHooks(t, "ok", "sleep 5m"), 1, "sleep 1s")
		r.want(t, "--teardown may not have finished: the wait was interrupted", map[string]int{slept: 1})
		r.wantWithin(t, time.Minute+time.Second)
		time.Sleep(5 * time.Minute)
		w.want(t, "<setup setup> <job job> <teardown teardown>")
	})
}

func TestTheTeardownRunsWithoutItsCallerAndBeforeTheNextSetup(t *testing.T) {
	long.Only(t)
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		w := addHookWorker(t, lan)
		cfg := withHooks(t, "ok", "sleep 5m")
		lost := start(t.Context(), caller, cfg, 1, "sleep 1h")
		time.Sleep(time.Minute)
		lan.Partition(caller.Host)
		lost.want(t, "", map[string]int{"in doubt: begun its worker was lost": 1})
		lost.wantNotice(t, "the result of the --teardown on w 770000 is unknown: the connection was lost")
		lan.Heal()
		time.Sleep(time.Minute)
		next := start(t.Context(), caller, cfg, 1, "sleep 1s")
		next.want(t, "", map[string]int{slept: 1})
		next.wantNotice(t, "a teardown for this directory may still be running")
		w.want(t, "<setup setup> <job stopped job> <teardown teardown> <setup setup> <job job> <teardown teardown>")
	})
}

func TestAWorkerThatShutsDownFinishesItsJobsAndReportsTheTeardown(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		hooks := new(hookWorker)
		space := check.Must(tree.OpenWorkspace(t.Context(), t.TempDir(), spaceLimit))
		w := serve(lan, WorkerConfig{Service: "test", Run: hooks.perform, AllowSetup: true, Workspace: space})
		r := start(t.Context(), caller, withHooks(t, "ok", "fail"), 2, "sleep 20s")
		time.Sleep(10 * time.Second)
		w.Close(t.Context())
		hooks.want(t, "<setup setup> <job job> <teardown teardown>")
		r.want(t, "all workers were lost", map[string]int{slept: 1})
		r.wantNotice(t, "--teardown failed on w")
	})
}

func TestARunNeedsAWorkerThatAllowsIt(t *testing.T) {
	withTree := &Config{Tree: &tree.Snapshot{}}
	withEnv := &Config{Env: []string{"A=b"}}
	for _, c := range []struct {
		keys string
		cfg  *Config
		want error
	}{
		{"", &Config{}, nil},
		{"setup", withTree, errNoWorkspace},
		{"workspace", withTree, nil},
		{"workspace", withEnv, errSetupNotAllowed},
		{"setup", withEnv, nil},
	} {
		metadata := `"zyre-jobs":"1"`
		for key := range strings.FieldsSeq(c.keys) {
			metadata += `,"zyre-` + key + `":"1"`
		}
		pong := fmt.Appendf(nil, `{"id":"%v","metadata":{%s}}`, zyre.ID{1}, metadata)
		check.Equal(t, c.keys, parseCapabilities(pong, zyre.ID{1}).check(c.cfg), c.want)
	}
}

func TestATeardownOnlyWarnsAfterABroadcast(t *testing.T) {
	const ms = time.Millisecond
	// The setup ends after 10 s, the job after 20 s, and the teardown after 30 s.
	for _, c := range []struct {
		name              string
		teardown          error
		broadcast         time.Duration
		wantErr           string
		wantWarning, kept bool
	}{
		{"before the teardown", &execute.FailedError{Code: 1}, 15 * time.Second, "", true, false},
		{"just after it", &execute.FailedError{Code: 1}, 30199 * ms, "", true, false},
		{"too late", &execute.FailedError{Code: 1}, 30201 * ms, "--teardown failed", false, false},
		{"the end of --drain", execute.ErrStopped, time.Hour, "", true, false},
		{"a teardown with a trap", nil, 25 * time.Second, "", true, false},
		{"a teardown that succeeds", nil, 15 * time.Second, "", false, true},
		{"a setup with a trap", nil, 10199 * ms, "", false, false},
	} {
		simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
			dir := t.TempDir()
			var w *Worker
			run := func(_ context.Context, task *Task) error {
				if task.Hook == Setup {
					time.AfterFunc(c.broadcast, w.signals.noteBroadcast)
					os.WriteFile(filepath.Join(task.Dir, "made"), nil, 0o600)
				}
				time.Sleep(map[Hook]time.Duration{Setup: 10 * time.Second, "": 9800 * ms, Teardown: 10 * time.Second}[task.Hook])
				if task.Hook == Teardown {
					fmt.Fprintln(task.Stderr, "no server")
					return c.teardown
				}
				return nil
			}
			space := check.Must(tree.OpenWorkspace(t.Context(), dir, spaceLimit))
			w = serve(lan, WorkerConfig{Service: "test", Run: run, AllowSetup: true, Workspace: space})
			r := start(t.Context(), caller, withHooks(t, "ok", "ok"), 1, "job")
			r.done.Wait()
			check.NoError(t, w.Close(t.Context()))
			if (r.err == nil) != (c.wantErr == "") || !strings.Contains(fmt.Sprint(r.err), c.wantErr) {
				t.Errorf("%s: the run has ended with %v", c.name, r.err)
			}
			check.Equal(t, c.name+": a warning", r.countNotices("during the worker's shutdown") == 1, c.wantWarning)
			check.Equal(t, c.name+": the output", r.countNotices("no server") == 1, c.teardown != nil)
			check.Equal(t, c.name+": kept files", len(check.Must(filepath.Glob(filepath.Join(dir, "*", "kept")))) == 1, c.kept)
		})
	}
}

func TestASetupThatFailsJustBeforeAShutdownIsInDoubt(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		var w *Worker
		var isSignaled bool
		run := func(_ context.Context, task *Task) error {
			if isSignaled {
				return nil
			}
			isSignaled = true
			time.AfterFunc(199*time.Millisecond, w.signals.noteBroadcast)
			return &execute.FailedError{Code: 1}
		}
		space := check.Must(tree.OpenWorkspace(t.Context(), t.TempDir(), spaceLimit))
		w = serve(lan, WorkerConfig{Service: "test", Run: run, AllowSetup: true, Workspace: space})
		defer w.Close(t.Context())
		start(t.Context(), caller, withHooks(t, "ok", ""), 1, "job").want(t, "", map[string]int{"ok:": 1})
	})
}

func TestATeardownNeedsThePermissionWhenItRuns(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		hooks := new(hookWorker)
		var warning error
		space := check.Must(tree.OpenWorkspace(t.Context(), t.TempDir(), spaceLimit))
		w := serve(lan, WorkerConfig{Service: "test", Run: hooks.perform, AllowSetup: true, Workspace: space, Warn: func(err error) { warning = err }})
		defer w.Close(t.Context())
		w.guard = access.NewGuard(zyre.ID{}, curve.Key{}, nil, nil)
		r := start(t.Context(), caller, withHooks(t, "ok", "ok"), 1, "sleep 1m")
		time.Sleep(30 * time.Second)
		w.guard.SetPolicy(access.OfRoster(nil, nil, nil))
		r.want(t, "--teardown failed", map[string]int{slept: 1})
		hooks.want(t, "<setup setup> <job job>")
		if !errors.Is(warning, errTeardownDenied) {
			t.Errorf("the worker logged %v", warning)
		}
	})
}

// The names are spelled out, because callers of other releases depend on them.
func TestTheWireFormatOfATeardown(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		w := addHookWorker(t, lan)
		other := meshtest.AddHost(lan, "other")
		time.Sleep(3 * time.Second)
		const options = "sok\x00tfail\x00"
		setUp := func(run string) string {
			return exchange(t, caller, "test.zyre-job", options, "x-run", run, "x-options", fmt.Sprint(len(options)))
		}
		manifest := string(snapshot(t, "").Packed)
		var trees sync.WaitGroup
		trees.Go(func() {
			wantText(t, exchange(t, caller, "test.zyre-tree", "\x00"+manifest, "x-run", "a", "x-setup", "1", "x-order", "1"),
				"r|eoh no\n|"+`x{"exit":3,"ms":0,"error":"the command ended with exit code 3"}|`)
		})
		trees.Go(func() { wantText(t, exchange(t, caller, "test.zyre-tree", manifest, "x-run", "b"), "r|") })
		time.Sleep(time.Second)
		exchange(t, other, "test.zyre-end", "", "x-run", "a")
		const refused = `x{"exit":-1,"ms":0,"not_started":true}|500`
		wantText(t, setUp("a"), `x{"exit":0,"ms":0}`)
		wantText(t, setUp("a"), refused)
		wantText(t, setUp("b"), refused)
		exchange(t, caller, "test.zyre-end", "", "x-run", "a")
		exchange(t, caller, "test.zyre-end", "", "x-run", "b")
		trees.Wait()
		w.want(t, "<setup setup> <teardown teardown>")
		wantText(t, exchange(t, caller, "test.zyre-tree", manifest, "x-run", "c", "x-order", "9999"), "500")
	})
}
