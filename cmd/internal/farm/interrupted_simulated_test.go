package farm

import (
	"context"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/internal/base/naming"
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
	for idempotent, want := range map[bool]string{true: slept, false: "in doubt: the service has ended"} {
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
		{stopped, "", false, slept},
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

// addStopping adds a host whose shutdown has begun, and stalls before it reaches the service "test".
func addStopping(t *testing.T, lan *zyretest.LAN) (resume func()) {
	h := meshtest.AddHost(lan, "stopping")
	answer := func(context.Context, *service.Request) ([]byte, error) { return nil, nil }
	resumed := make(chan error)
	check.Must(h.Mesh.Serve("test", answer))
	h.Mesh.Node().OnShutdown("stall", func(context.Context) error { return <-resumed })
	check.Must(h.Mesh.Serve("acme/newest", answer))
	go h.Mesh.Node().Shutdown(t.Context())
	time.Sleep(5 * time.Second)
	return func() { close(resumed) }
}

func TestACallToAllReachesTheNodesThatShutDown(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addWorker(lan, "stays", 1, false)
		defer addStopping(t, lan)()
		req := callRequest{Mesh: caller.Mesh, Service: "test", All: true, Stderr: io.Discard}
		check.Must(req.Prepare(t.Context(), console.NewPrinter(io.Discard, false)))
		answers := 0
		check.NoError(t, req.GatherAll(t.Context(), nil, 0, func(a callAnswer) error {
			answers++
			return a.Err
		}))
		check.Equal(t, "answers", answers, 2)
	})
}

func TestAStoppingWorkerGetsOnlyTheJobsThatNoOtherTakes(t *testing.T) {
	busyFor := func(d time.Duration) func(*zyretest.LAN) {
		return func(lan *zyretest.LAN) {
			until := time.Now().Add(d)
			check.Must(meshtest.AddHost(lan, "other").Mesh.Serve("test", func(context.Context, *service.Request) ([]byte, error) {
				if time.Now().Before(until) {
					return nil, service.ErrBusy
				}
				return nil, nil
			}))
		}
	}
	broken := func(context.Context, string) WorkerConfig {
		return WorkerConfig{Slots: 1, Run: func(context.Context, *Task) error { return &execute.StartError{Err: io.EOF} }}
	}
	for name, c := range map[string]struct {
		add  func(*zyretest.LAN)
		want int // jobs on the stopping worker
	}{
		"alone":                    {func(*zyretest.LAN) {}, 6},
		"a worker with one slot":   {func(lan *zyretest.LAN) { addWorker(lan, "other", 1, false) }, 0},
		"a standby":                {busyFor(time.Hour), 6},
		"a standby that has begun": {busyFor(0), 0},
		"a broken worker":          {func(lan *zyretest.LAN) { addConfigured(lan, "other", broken) }, 6},
	} {
		simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
			c.add(lan)
			defer addStopping(t, lan)()
			r := start(t.Context(), caller, Config{}, 6, "sleep 1s")
			r.done.Wait()
			check.NoError(t, r.err)
			check.Equal(t, name+": jobs on the stopping worker", r.byName["stopping"], c.want)
			for _, result := range r.results {
				check.Equal(t, name, result.Verdict, OK)
			}
		})
	}
}

func TestAWorkerAdmitsAShareOfJobsFromEachCaller(t *testing.T) {
	var a admissions
	var releases []func()
	for caller, want := range []int{17, 34, 51, 68, 68} {
		for range 100 {
			if release, ok := a.admit(zyre.ID{byte(caller)}, 17, 68); ok {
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

func TestTheRequestsOfSettlingJobsAreLimited(t *testing.T) {
	var a admissions
	release, isReserved := a.reserveSettling(maxSettlingBytes)
	_, isBeyondLimit := a.reserveSettling(1)
	release()
	_, isReservedAgain := a.reserveSettling(1)
	check.Equal(t, "reservations", []bool{isReserved, isBeyondLimit, isReservedAgain}, []bool{true, false, true})
}
