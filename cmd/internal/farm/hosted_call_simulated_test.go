package farm

import (
	"context"
	"fmt"
	"iter"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAnEndpointHoldsBackOnlyJobsAndDelaysNone(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		defer serve(lan, WorkerConfig{Service: "test.unit", Run: perform}).Close(t.Context())
		timed := func(headers ...string) string {
			began := time.Now()
			response := exchange(t, caller, "test.unit", "env", headers...)
			return fmt.Sprint(time.Since(began).Round(100*time.Millisecond), " ", response)
		}
		wantText(t, timed(), "0s 0 []|")
		wantText(t, timed("x-job", "1"), "0s 0 []|")
		wantText(t, timed("x-job", "1", "x-settle-all", "1", "x-settle-prefix", "ABC"), `200ms 0 []|ABCs{"exit":-1,"ms":0}|`)

		r := start(t.Context(), caller, Config{Service: "test.unit"}, 100, "env")
		r.want(t, "", map[string]int{"ok: 0 []": 100})
		r.wantWithin(t, 450*time.Millisecond)

		cfg := Config{Service: "test.unit", Timeout: 1100 * time.Millisecond}
		start(t.Context(), caller, cfg, 1, "sleep 1s").want(t, "", map[string]int{slept: 1})
	})
}

// A name without an endpoint has the limits of package service, so it shows what to expect.
func TestAnEndpointHasTheLimitsOfAService(t *testing.T) {
	for _, name := range []string{"test", "test.unit"} {
		simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
			defer serve(lan, WorkerConfig{Service: name, Slots: 8, Run: perform}).Close(t.Context())
			for range 2 {
				go exchange(t, caller, name, "sleep 10s")
			}
			other := meshtest.AddHost(lan, "other")
			time.Sleep(3 * time.Second)
			wantText(t, exchange(t, caller, name, "env"), "busy")
			wantText(t, exchange(t, other, name, "env"), "0 []|")
		})
	}
}

func TestACallerThatStopsReadingLosesItsSlotToAnother(t *testing.T) {
	const stuckTimeout = 30 * time.Second // as in package service
	flood := func(_ context.Context, task *Task) (err error) {
		for err == nil && len(task.Body) > 0 {
			_, err = task.Stdout.Write(make([]byte, 32<<10))
		}
		return err
	}
	for _, name := range []string{"test", "test.unit"} {
		simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
			w := serve(lan, WorkerConfig{Service: name, Run: flood})
			defer w.Close(t.Context())
			other := meshtest.AddHost(lan, "other")
			next, stop := iter.Pull2(caller.Mesh.Stream(t.Context(), name, []byte("flood")))
			defer stop()
			next()
			for range 2 {
				time.Sleep(2 * stuckTimeout)
				wantText(t, exchange(t, caller, name, ""), "busy")
			}
			check.Equal(t, "slots in use before another caller comes", len(w.slots), 1)
			ctx, cancel := context.WithTimeout(t.Context(), 3*stuckTimeout)
			defer cancel()
			_, err := other.Mesh.Call(ctx, name, nil)
			check.NoError(t, err)
		})
	}
}

func TestACallerOnASlowLinkKeepsItsSlots(t *testing.T) {
	const share = 12 // Each of these calls needs more than 30 s for a chunk.
	run := func(ctx context.Context, task *Task) (err error) {
		if string(task.Body) == "idle" {
			<-ctx.Done()
			return ctx.Err()
		}
		for i := 0; i < 6 && err == nil; i++ {
			_, err = task.Stdout.Write(make([]byte, 32<<10))
		}
		return err
	}
	for _, name := range []string{"test", "test.unit"} {
		simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
			ctx, cancel := context.WithCancel(t.Context())
			host := meshtest.AddHost(lan, "worker")
			w := check.Must(Serve(host.Mesh, WorkerConfig{Service: name, Slots: share * callerShares, Run: run}))
			defer w.Close(t.Context())
			defer cancel()
			lan.SetLink(host.Host, caller.Host, zyretest.Link{Rate: 8000, Delay: time.Second})
			var calls sync.WaitGroup
			for range share {
				calls.Go(func() {
					_, err := caller.Mesh.Call(ctx, name, nil)
					check.NoError(t, err)
				})
			}
			time.Sleep(10 * time.Second)
			for i := range callerShares { // The last one finds no slot, and keeps asking.
				other := meshtest.AddHost(lan, fmt.Sprint("other", i))
				for range share {
					go other.Mesh.Call(ctx, name, []byte("idle"))
				}
			}
			calls.Wait()
		})
	}
}
