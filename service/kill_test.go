package service_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

var kills = flag.Int("kills", long.Pick(3, 10), "how many workers TestKilledWorkers kills")

func TestMain(m *testing.M) {
	if hosttest.Play("worker", work) {
		return
	}
	long.Overlap()
	hosttest.Main(m)
}

// work offers a service to the nodes at these endpoints until the process is killed. It prints
// each request before handling it, so that the test knows of every request.
func work(endpoints []string) error {
	ctx := context.Background()
	node, err := zyre.Start(ctx, zyre.Config{Interface: "lo", BeaconPort: -1, Peers: endpoints, Discard: true})
	if err != nil {
		return err
	}
	m, err := service.Attach(node, service.Options{})
	if err != nil {
		return err
	}
	_, err = m.Serve("job", func(ctx context.Context, r *service.Request) ([]byte, error) {
		if _, err := fmt.Printf("%s\n", r.Body); err != nil {
			return nil, err
		}
		select {
		case <-time.After(time.Duration(rand.IntN(20)) * time.Millisecond):
		case <-ctx.Done():
		}
		return r.Body, ctx.Err()
	}, service.Parallel(8))
	if err != nil {
		return err
	}
	_, _ = os.Stdin.Read(make([]byte, 1)) // until the test ends
	return nil
}

// begun counts how often a handler has started for each request.
type begun struct {
	mu    sync.Mutex
	times map[string]int
	done  sync.WaitGroup
}

func (b *begun) start(t *testing.T, endpoint string) *hosttest.Process {
	t.Helper()
	worker := hosttest.StartRole(t, "worker", endpoint)
	b.done.Go(func() {
		for worker.Lines.Scan() {
			b.mu.Lock()
			b.times[worker.Lines.Text()]++
			b.mu.Unlock()
		}
	})
	return worker
}

// TestKilledWorkers kills workers at random moments under constant load. Every idempotent call
// must be answered, and no other request may reach two handlers.
func TestKilledWorkers(t *testing.T) {
	m := meshtest.Attach(t, zyretest.Start(t, zyre.Config{}))
	b := &begun{times: map[string]int{}}
	workers := make([]*hosttest.Process, 3)
	for i := range workers {
		workers[i] = b.start(t, m.Node().Endpoints()[0])
	}
	var calls sync.WaitGroup
	var over atomic.Bool
	var answered, doubtful atomic.Int64
	for caller := range 16 {
		calls.Go(func() {
			for n := 0; !over.Load(); n++ {
				token, opts := fmt.Sprintf("once-%d-%d", caller, n), []service.CallOption(nil)
				if caller%2 == 0 {
					token, opts = fmt.Sprintf("often-%d-%d", caller, n), []service.CallOption{service.Idempotent()}
				}
				answer, err := m.Call(meshtest.Context(t), "job", []byte(token), opts...)
				switch {
				case err == nil && string(answer) == token:
					answered.Add(1)
				case caller%2 == 1 && errors.Is(err, service.ErrInDoubt):
					doubtful.Add(1)
				default:
					t.Errorf("%s: %q, %v", token, answer, err)
					return
				}
			}
		})
	}
	for range *kills {
		until := answered.Load() + 1 + rand.Int64N(200)
		zyretest.Wait(t, func() bool { return answered.Load() >= until }, "no call is answered")
		i := rand.IntN(len(workers))
		workers[i].Kill()
		workers[i] = b.start(t, m.Node().Endpoints()[0])
	}
	over.Store(true)
	calls.Wait()
	for _, w := range workers {
		w.Kill()
	}
	b.done.Wait()
	for token, n := range b.times {
		if n > 1 && token[:4] == "once" {
			t.Errorf("%s has reached %d handlers", token, n)
		}
	}
	t.Logf("%d kills, %d calls answered, %d in doubt", *kills, answered.Load(), doubtful.Load())
}
