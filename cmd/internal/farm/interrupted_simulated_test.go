package farm

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/internal/naming"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAnIdempotentCallMovesWhenItsCommandIsStopped(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addConfigured(lan, "stops", func(context.Context, string) WorkerConfig {
			return WorkerConfig{Slots: 1, Run: func(context.Context, *Task) error {
				time.Sleep(5 * time.Second)
				return execute.ErrStopped
			}}
		})
		result := make(chan error)
		go func() {
			_, err := caller.Mesh.Call(t.Context(), "test", nil, service.Idempotent())
			result <- err
		}()
		time.Sleep(2 * time.Second)
		addWorker(lan, "stays", 1, false)
		if err := <-result; err != nil {
			t.Error(err)
		}
	})
}

func TestTheJobOfAPlainServiceThatCloses(t *testing.T) {
	for idempotent, want := range map[bool]string{true: slept, false: "failed: the service has ended"} {
		simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
			closes := meshtest.AddHost(lan, "closes")
			check.Must(closes.Mesh.Serve("test", func(ctx context.Context, _ *service.Request) ([]byte, error) {
				<-ctx.Done()
				return nil, ctx.Err()
			}))
			r := start(t.Context(), caller, Config{Idempotent: idempotent}, 1, "sleep 1s")
			time.Sleep(5 * time.Second)
			addWorker(lan, "stays", 1, false)
			closes.Stop()
			r.want(t, "", map[string]int{want: 1})
		})
	}
}

func TestOnlyAnInterruptedPlainJobMoves(t *testing.T) {
	stopped := naming.Interrupted(service.Fail(500, "stopped"))
	for _, c := range []struct {
		err      error
		bridge   string
		hasOther bool
		want     string
	}{
		{stopped, "", true, slept},
		{stopped, "", false, "failed: stopped"},
		{naming.ErrServiceEnded, "", true, "failed: the service has ended"},
		{naming.ErrServiceEnded, "site", true, slept},
		{service.Fail(500, "no paper"), "site", true, "failed: no paper"},
		{naming.Interrupted(naming.ErrServiceEnded), "", false, slept},
	} {
		simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
			check.Must(meshtest.AddHost(lan, "fails").Mesh.Serve("test", func(context.Context, *service.Request) ([]byte, error) {
				time.Sleep(5 * time.Second)
				return nil, c.err
			}, service.Metadata(map[string]string{"bridge": c.bridge})))
			r := start(t.Context(), caller, Config{Idempotent: true}, 1, "sleep 1s")
			time.Sleep(2 * time.Second)
			if !c.hasOther {
				time.Sleep(5 * time.Second)
			}
			addWorker(lan, "stays", 1, false)
			r.want(t, "", map[string]int{c.want: 1})
		})
	}
}

func TestAJobThatFailsWithItsMachineIsInDoubt(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		job    string
		signal time.Duration // after the end of the command
		want   Verdict
	}{
		{"fail", -2001 * ms, Failed}, {"fail", -1999 * ms, InDoubt}, {"fail", 199 * ms, InDoubt}, {"fail", 201 * ms, Failed},
		{"pass", -ms, OK},
	} {
		simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
			begun := make(chan bool)
			w := serve(lan, WorkerConfig{Service: "test", Run: func(ctx context.Context, task *Task) error {
				begun <- true
				time.Sleep(3 * time.Second)
				return perform(ctx, task)
			}})
			r := start(t.Context(), caller, Config{}, 1, c.job)
			<-begun
			time.Sleep(3*time.Second + c.signal)
			w.noteSIGTERM()
			check.NoError(t, w.Close(t.Context()))
			r.done.Wait()
			check.Equal(t, fmt.Sprint(c), r.results[1].Verdict, c.want)
		})
	}
}

func TestFailedJobsKeepTheirOrderAndDelayNoOthers(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		started := 0
		defer serve(lan, WorkerConfig{Service: "test", Run: func(ctx context.Context, task *Task) error {
			started++
			return perform(ctx, task)
		}}).Close(t.Context())
		r := new(run).start(t.Context(), caller, Config{Jobs: 1}, strings.NewReader(strings.Repeat("fail\npass\n", 100)))
		r.done.Wait()
		r.wantWithin(t, 400*time.Millisecond)
		check.Equal(t, "results", len(r.numbers), 200)
		check.Equal(t, "in order", slices.IsSorted(r.numbers), true)

		new(run).start(t.Context(), caller, Config{FailFast: true}, strings.NewReader("pass\nfail\npass\n")).done.Wait()
		check.Equal(t, "with --fail-fast", started, 202)

		began := time.Now()
		exchange(t, caller, "test.zyre-job", "fail", "x-job", "1")
		check.Equal(t, "delay of an older caller", time.Since(began).Round(100*time.Millisecond), 0)
		wantText(t, exchange(t, caller, "test.zyre-job", "fail", "x-job", "1", "x-settle", "1"), "eoh no\n|"+
			`s{"exit":3,"ms":0,"error":"the command ended with exit code 3"}|x{"exit":3,"ms":0}|500`)
	})
}

func TestACallToAllSkipsTheNodesThatShutDown(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		answer := func(context.Context, *service.Request) ([]byte, error) { return nil, nil }
		hosts := []*meshtest.Host{meshtest.AddHost(lan, "ann"), meshtest.AddHost(lan, "bob")}
		resume := make(chan error)
		defer close(resume)
		for _, h := range hosts {
			check.Must(h.Mesh.Serve("test", answer))
			h.Mesh.Node().OnShutdown("stall", func(context.Context) error { return <-resume })
			check.Must(h.Mesh.Serve("acme/newest", answer))
		}
		for i, want := range []error{nil, service.ErrNoInstance} {
			go hosts[i].Mesh.Node().Shutdown(t.Context())
			time.Sleep(5 * time.Second)
			var stderr strings.Builder
			req := callRequest{Mesh: caller.Mesh, Service: "test", All: true, Stderr: &stderr}
			check.Must(req.Prepare(t.Context(), console.NewPrinter(io.Discard, false)))
			check.Equal(t, "error", req.GatherAll(t.Context(), nil, 0, func(a callAnswer) error { return a.Err }), want)
			check.Equal(t, "warnings", strings.Count(stderr.String(), "it is shutting down"), i+1)
		}
	})
}

func TestOnlyTheJobsOfAnEndpointFailWithTheirMachine(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		w := serve(lan, WorkerConfig{Service: "ci.test", Run: func(_ context.Context, task *Task) error {
			task.noteEnd()
			time.Sleep(4 * time.Second) // A background process takes that long to stop.
			return &execute.FailedError{Code: 1}
		}})
		defer w.Close(t.Context())
		w.noteSIGTERM()
		wantText(t, exchange(t, caller, "ci.test", "", "x-job", "1"), "502")
		w.noteSIGTERM()
		wantText(t, exchange(t, caller, "ci.test", ""), "500")
	})
}

func TestAFailureStandsIfTheRunEndsWhileItSettles(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		ctx, interrupt := context.WithCancel(t.Context())
		defer serve(lan, WorkerConfig{Service: "test", Run: func(ctx context.Context, task *Task) error {
			time.AfterFunc(100*time.Millisecond, interrupt)
			return perform(ctx, task)
		}}).Close(t.Context())
		r := start(ctx, caller, Config{}, 1, "fail")
		r.done.Wait()
		check.Equal(t, "the verdict", r.results[1].Verdict, Failed)
		check.Equal(t, "the exit code", r.results[1].Exit, 3)
	})
}

func TestAWorkerAdmitsAShareOfJobsFromEachCaller(t *testing.T) {
	var a admissions
	var releases []func()
	for caller, want := range []int{17, 34, 51, 68, 68} {
		for range 100 {
			if release, ok := a.admit(zyre.ID{byte(caller)}, 1); ok {
				releases = append(releases, release)
			}
		}
		check.Equal(t, "admitted jobs", len(releases), want)
	}
	for _, release := range slices.Concat(releases, releases) {
		release()
	}
	check.Equal(t, "jobs and callers at the end", []int{a.total, len(a.byCaller)}, []int{0, 0})
}
