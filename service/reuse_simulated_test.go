package service_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

var quickLink = zyretest.Link{Delay: ms}

// The engine reuses the memory of calls. What a handler or a caller keeps must not be part of it.
func TestKeptRequestsAndResponsesSurviveLaterCalls(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		const calls = 200
		hosts := meshtest.AddLinked(lan, quickLink, "ann", "bob")
		kept := make(chan context.Context, calls)
		check.Must(hosts[1].Mesh.Serve("echo", func(ctx context.Context, r *service.Request) ([]byte, error) {
			kept <- ctx
			return r.Body, nil
		}))
		responses := make([][]byte, calls)
		var callers sync.WaitGroup
		for first := range 10 {
			callers.Go(func() {
				for i := first; i < calls; i += 10 {
					caller := hosts[i%2].Mesh // Half of the calls are local.
					responses[i] = check.Must(caller.Call(t.Context(), "echo", fmt.Append(nil, i)))
				}
			})
		}
		callers.Wait()
		bodies := map[string]bool{}
		for i, response := range responses {
			if string(response) != fmt.Sprint(i) {
				t.Errorf("response %d has become %q", i, response)
			}
			ctx := <-kept
			if ctx.Err() != context.Canceled {
				t.Errorf("the context of a handler that has returned has the error %v", ctx.Err())
			}
			bodies[string(service.RequestOf(ctx).Body)] = true
		}
		if len(bodies) != calls {
			t.Errorf("%d different requests are left of %d", len(bodies), calls)
		}
	})
}

func TestAKeptRequestCannotReachALaterCall(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts := meshtest.AddLinked(lan, quickLink, "ann", "bob")
		requests := make(chan *service.Request, 1)
		check.Must(hosts[1].Mesh.Serve("first", func(_ context.Context, r *service.Request) ([]byte, error) {
			requests <- r
			return nil, nil
		}))
		check.Must(hosts[1].Mesh.Serve("second", func(ctx context.Context, _ *service.Request) ([]byte, error) {
			old := <-requests
			if line := old.Line("x-secret"); line != "" {
				t.Errorf("the old request has the line %q of the new one", line)
			}
			if err := old.Send(ctx, []byte("old ")); !errors.Is(err, context.Canceled) {
				t.Errorf("Send on the old request returns %v, want context.Canceled", err)
			}
			return []byte("new"), nil
		}))
		check.Must(hosts[0].Mesh.Call(t.Context(), "first", nil))
		got := check.Must(hosts[0].Mesh.Call(t.Context(), "second", nil, service.Line("x-secret", "1")))
		if string(got) != "new" {
			t.Errorf("the response is %q, want new", got)
		}
	})
}

// Calls end in any order, and those that are left must still learn that their node has closed.
func TestClosingTheNodeEndsEveryWaitingCall(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		m := meshtest.AddLinked(lan, quickLink, "ann", "bob")[0].Mesh
		var callers sync.WaitGroup
		for i := range 300 {
			callers.Go(func() {
				ctx := context.Background()
				want := zyre.ErrClosed
				if i%3 > 0 {
					var cancel context.CancelFunc
					ctx, cancel = context.WithTimeout(ctx, time.Duration(1+i*7%100)*ms)
					defer cancel()
					want = context.DeadlineExceeded
				}
				if _, err := m.Call(ctx, "missing", nil); !errors.Is(err, want) {
					t.Errorf("call %d returns %v, want %v", i, err, want)
				}
			})
		}
		time.Sleep(time.Second)
		if err := m.Node().Close(t.Context()); err != nil {
			t.Error(err)
		}
		callers.Wait()
	})
}
