package farm

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyretest"
)

// The results of commands, by the input of a job.
var commandResults = map[string]error{
	"pass":       nil,
	"fail":       &execute.FailedError{Code: 1},
	"exit 143":   &execute.FailedError{Code: 143},
	"SIGTERM":    &execute.FailedError{Code: 143, Signal: "SIGTERM"},
	"SIGKILL":    &execute.FailedError{Code: 137, Signal: "SIGKILL"},
	"guard died": execute.ErrGuardDied,
	"timeout":    timeoutError(time.Second),
	"stopped":    execute.ErrStopped,
}

// serveSignaled starts a worker whose commands take 3 s. signal is called at an offset from the end of each.
func serveSignaled(lan *zyretest.LAN, name string, offset time.Duration, signal func(*Worker)) (w *Worker) {
	w = serve(lan, WorkerConfig{Service: name, Run: func(_ context.Context, task *Task) error {
		time.AfterFunc(3*time.Second+offset, func() { signal(w) })
		time.Sleep(3 * time.Second)
		return commandResults[string(task.Body)]
	}})
	return w
}

func signalGuards(w *Worker) { w.signals.noteBroadcast() }

// signalWorker does what a SIGTERM for the worker alone does.
func signalWorker(w *Worker) {
	w.signals.noteSIGTERM()
	w.beginClosing()
}

func TestWhichSignalsPutAJobInDoubt(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		name   string
		signal func(*Worker)
		offset time.Duration
		want   string // the jobs that are in doubt
	}{
		{"a broadcast long before the end", signalGuards, -2900 * ms, "SIGKILL,SIGTERM,exit 143,fail,guard died,pass,stopped"},
		{"a broadcast just after it", signalGuards, 199 * ms, "SIGKILL,SIGTERM,exit 143,fail,guard died,pass,stopped"},
		{"a broadcast too late", signalGuards, 201 * ms, "stopped"},
		{"a worker that drains", signalWorker, -ms, "SIGTERM,stopped"},
		{"its SIGTERM just after the end", signalWorker, 199 * ms, "SIGKILL,SIGTERM,exit 143,fail,guard died,stopped"},
		{"its SIGTERM too late", signalWorker, 201 * ms, "stopped"},
	} {
		for _, name := range []string{"test", "test.unit"} {
			var inDoubt []string
			for job, err := range commandResults {
				simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
					defer serveSignaled(lan, name, c.offset, c.signal).Close(t.Context())
					r := start(t.Context(), caller, Config{Service: name}, 1, job)
					r.done.Wait()
					if result := r.results[1]; result.Verdict == InDoubt {
						inDoubt = append(inDoubt, job)
						check.Equal(t, job+": the exit code", result.Exit, noExit)
					} else {
						check.Equal(t, job+": passed", result.Verdict == OK, err == nil)
					}
				})
			}
			slices.Sort(inDoubt)
			check.Equal(t, name+": "+c.name, strings.Join(inDoubt, ","), c.want)
		}
	}
}

func TestWhichSignalsInterruptAPlainCall(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		input  string
		offset time.Duration
		each   string // the response to a job
	}{
		{"pass", -ms, "502"},
		{"fail", -ms, "502"},
		{"SIGTERM", 199 * ms, "500"},
		{"stopped", time.Second, "500"},
	} {
		simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
			defer serveSignaled(lan, "test.unit", c.offset, signalGuards).Close(t.Context())
			_, err := caller.Mesh.Call(t.Context(), "test.unit", []byte(c.input))
			check.Equal(t, c.input+": interrupted", errors.Is(err, naming.ErrInterrupted), true)
			time.Sleep(2 * time.Second)
			wantText(t, exchange(t, caller, "test.unit", c.input, "x-job", "1"), c.each)
			time.Sleep(2 * time.Second)
			r := start(t.Context(), caller, Config{Service: "test.unit"}, 1, c.input)
			r.done.Wait()
			check.Equal(t, c.input, r.results[1].Verdict, InDoubt)
		})
	}
}

func TestAWorkerRefusesWorkDuringABroadcast(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		w := serve(lan, WorkerConfig{Service: "test", Run: perform})
		defer w.Close(t.Context())
		signalGuards(w)
		wantText(t, exchange(t, caller, "test.zyre-job", "pass", "x-job", "1"), "busy")
		wantText(t, exchange(t, caller, "test", "pass"), "busy")
		time.Sleep(200 * time.Millisecond)
		wantText(t, exchange(t, caller, "test.zyre-job", "pass", "x-job", "1"), `x{"exit":0,"ms":0}`)
	})
}

func TestSettlingJobsKeepTheirOrderAndDelayNoOthers(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		started := 0
		defer serve(lan, WorkerConfig{Service: "test", AllowSetup: true, Run: func(_ context.Context, task *Task) error {
			started++
			return commandResults[string(task.Body)]
		}}).Close(t.Context())
		runAll := func(cfg Config, jobs string) *run {
			r := new(run).start(t.Context(), caller, cfg, strings.NewReader(jobs))
			r.done.Wait()
			r.wantWithin(t, 450*time.Millisecond)
			return r
		}
		r := runAll(Config{Jobs: 1, Env: []string{"A=" + strings.Repeat("a", 5000)}}, strings.Repeat("fail\npass\nSIGKILL\n", 40))
		check.Equal(t, "results", len(r.numbers), 120)
		check.Equal(t, "in order", slices.IsSorted(r.numbers), true)

		started = 0
		runAll(Config{FailFast: true}, strings.Repeat("pass\n", 10)+"fail\npass\n")
		check.Equal(t, "jobs with --fail-fast", started, 11)
	})
}

func TestTheWireFormatOfSettling(t *testing.T) {
	const (
		passed = `{"exit":0,"ms":0}`
		failed = `x{"exit":1,"ms":0}|500`
		killed = `x{"exit":137,"ms":0}|500`
	)
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		defer serve(lan, WorkerConfig{Service: "test", Run: func(_ context.Context, task *Task) error {
			return commandResults[string(task.Body)]
		}}).Close(t.Context())
		for _, c := range []struct{ job, header, want string }{
			{"pass", "x-settle", "0s x" + passed},
			{"pass", "x-settle-all", "200ms s" + passed + "|x" + passed},
			{"fail", "x-settle-all", "0s " + failed},
			{"fail", "x-settle", `200ms s{"exit":1,"ms":0,"error":"the command ended with exit code 1"}|` + failed},
			{"SIGKILL", "x-settle", "200ms " + killed},
			{"SIGKILL", "x-settle-all", `200ms s{"exit":137,"ms":0,"error":"the command ended with exit code 137 (SIGKILL)","killed":true}|` + killed},
		} {
			began := time.Now()
			response := exchange(t, caller, "test.zyre-job", c.job, "x-job", "1", c.header, "1")
			wantText(t, fmt.Sprint(time.Since(began).Round(100*time.Millisecond), " ", response), c.want)
		}
	})
}

func TestAnInterruptedRunAwaitsTheVerdictOfASettlingJob(t *testing.T) {
	for _, c := range []struct {
		job    string
		signal func(*Worker)
		want   Verdict
	}{
		{"pass", signalWorker, OK},
		{"pass", signalGuards, InDoubt},
		{"fail", func(*Worker) {}, Failed},
	} {
		simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
			ctx, interrupt := context.WithCancel(t.Context())
			defer serveSignaled(lan, "test", 100*time.Millisecond, func(w *Worker) {
				interrupt()
				time.Sleep(50 * time.Millisecond)
				c.signal(w)
			}).Close(t.Context())
			r := start(ctx, caller, Config{}, 1, c.job)
			r.done.Wait()
			check.Equal(t, c.job, r.results[1].Verdict, c.want)
		})
	}
}

func TestAResultStandsIfItsWorkerIsThenLost(t *testing.T) {
	for job, want := range map[string]string{
		"pass":       "ok:",
		"fail":       "failed: the command ended with exit code 1",
		"exit 143":   "in doubt: its worker was lost",
		"SIGKILL":    "in doubt: its worker was lost",
		"guard died": "in doubt: its worker was lost",
	} {
		for _, name := range []string{"test", "test.unit"} {
			simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
				defer serveSignaled(lan, name, 100*time.Millisecond, func(*Worker) { lan.Partition(caller.Host) }).Close(t.Context())
				cfg := Config{Service: name, Idempotent: !strings.HasPrefix(want, "in doubt")}
				start(t.Context(), caller, cfg, 1, job).want(t, "", map[string]int{want: 1})
			})
		}
	}
}

func TestTheSummaryCountsTheJobsThatRanAgainAfterAShutdown(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		stops := serveSignaled(lan, "test", 100*time.Millisecond, signalWorker)
		r := start(t.Context(), caller, Config{Idempotent: true, Wait: time.Minute}, 1, "fail")
		time.Sleep(5 * time.Second)
		check.NoError(t, stops.Close(t.Context()))
		addConfigured(lan, "spare", func(context.Context, string) WorkerConfig {
			return WorkerConfig{Slots: 1, Run: func(context.Context, *Task) error { return nil }}
		})
		r.want(t, "", map[string]int{"ok:": 1})
		r.wantNotice(t, "was stopped; retrying job 1")

		report := check.Must(openReport(reportConfig{Stderr: io.Discard}))
		report.Progress(Status{Read: 2, InputDone: true})
		check.NoError(t, report.count(new(r.results[1])))
		check.NoError(t, report.count(&Result{Job: &Job{Number: 2}, Verdict: OK}))
		if got := report.summary(); !strings.HasSuffix(got, ": 2 ok; 1 job retried after a worker was stopped or lost") {
			t.Errorf("the summary is %q", got)
		}
	})
}
