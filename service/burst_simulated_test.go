package service_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func workFor(d time.Duration) service.Handler {
	return func(ctx context.Context, _ *service.Request) ([]byte, error) { return nil, clock.Sleep(ctx, d) }
}

// timeBurst calls "job" n times concurrently, and returns how long that took.
func timeBurst(ctx context.Context, t *testing.T, m *service.Mesh, n int, opts ...service.CallOption) time.Duration {
	began := time.Now()
	var calls sync.WaitGroup
	for range n {
		calls.Go(func() {
			if _, err := m.Call(ctx, "job", nil, opts...); err != nil {
				t.Error(err)
			}
		})
	}
	calls.Wait()
	return time.Since(began)
}

func TestAFirstBurstIsSpread(t *testing.T) {
	for name, c := range map[string]struct {
		link        zyretest.Link
		callerWorks bool
	}{
		"wired":          {},
		"local instance": {callerWorks: true},
		"jitter":         {link: zyretest.Link{Delay: 5 * ms, Jitter: 50 * ms}},
		"slow":           {link: zyretest.Link{Delay: 500 * ms, Rate: 8000}},
	} {
		for seed := range long.Pick[uint64](1, 5) {
			zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
				caller := meshtest.AddHost(lan, "caller")
				caller.Stop()
				for i := range 4 {
					w := meshtest.AddHost(lan, fmt.Sprint("worker", i))
					serve(t, w.Mesh, "job", workFor(10*time.Second), service.Parallel(1))
					lan.SetLink(w.Host, caller.Host, c.link)
					lan.SetLink(caller.Host, w.Host, c.link)
				}
				time.Sleep(5300 * ms)
				caller.Start()
				if c.callerWorks {
					serve(t, caller.Mesh, "job", workFor(10*time.Second), service.Parallel(1))
				}
				if took := timeBurst(t.Context(), t, caller.Mesh, 12); took >= 40*time.Second {
					t.Errorf("%s: twelve jobs took %v, so a worker got more than three", name, took)
				}
			})
		}
	}
}

func TestTheDelayOfAFirstBurstWithOneInstance(t *testing.T) {
	for name, c := range map[string]struct {
		calls                        int
		uptime, work, timeout, limit time.Duration
		opts                         []service.CallOption
	}{
		"single call":    {calls: 1, work: time.Second, timeout: time.Hour, limit: 1005 * ms},
		"long jobs":      {calls: 12, work: time.Second, timeout: time.Hour, limit: 1405 * ms},
		"short jobs":     {calls: 200, timeout: time.Hour, limit: 10 * ms},
		"short deadline": {calls: 12, work: 290 * ms, timeout: 300 * ms, limit: 300 * ms},
		"settled node":   {calls: 12, uptime: time.Second, work: time.Second, timeout: time.Hour, limit: 1005 * ms},
		"idle timeout":   {calls: 12, work: 190 * ms, timeout: time.Hour, limit: 595 * ms, opts: []service.CallOption{service.Patience(200 * ms)}},
	} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			serve(t, meshtest.AddHost(lan, "worker").Mesh, "job", workFor(c.work))
			took := make(chan time.Duration, 1)
			lan.Host("caller", func(ctx context.Context, _ string) error {
				node := check.Must(zyre.Start(ctx, zyre.Config{Discard: true}))
				time.Sleep(c.uptime)
				took <- timeBurst(within(t, c.timeout), t, check.Must(service.Of(node)), c.calls, c.opts...)
				return node.Shutdown(ctx)
			})
			if d := <-took; d > c.limit {
				t.Errorf("%s: took %v, want at most %v", name, d, c.limit)
			}
		})
	}
}

func TestARecursiveCallIsHeldOnlyOnce(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		m := meshtest.AddHost(lan, "ann").Mesh
		serve(t, m, "job", func(ctx context.Context, r *service.Request) ([]byte, error) {
			if len(r.Body) == 10 {
				return nil, nil
			}
			return m.Call(ctx, "job", make([]byte, len(r.Body)+1))
		})
		if took := timeBurst(t.Context(), t, m, 1); took > 400*ms {
			t.Errorf("took %v", took)
		}
	})
}
