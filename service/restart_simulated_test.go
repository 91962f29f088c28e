package service_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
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

// restartLoad makes and serves the calls of a rolling restart.
type restartLoad struct {
	t        *testing.T
	begun    sync.Map     // the requests that have reached a handler
	repeated atomic.Int32 // further runs of idempotent calls
	isOver   atomic.Bool
}

// work is a program that serves "job", and begins its exit with the method named stop.
func (l *restartLoad) work(ctx context.Context, stop string) error {
	node := check.Must(zyre.Start(ctx, zyre.Config{Discard: true}))
	defer node.Shutdown(ctx)
	m := check.Must(service.Of(node))
	s := serve(l.t, m, "job", l.handle, service.Parallel(3))
	serve(l.t, m, "job.other", reverse) // It keeps the node in the group after Service.Close.
	<-ctx.Done()
	switch stop {
	case "Service.Close":
		s.Close(context.Background())
	case "Mesh.Close":
		m.Close(ctx)
	case "Node.Close":
		node.Close(ctx)
	}
	return nil
}

// handle returns, hides or ignores a cancellation, depending on the request.
func (l *restartLoad) handle(ctx context.Context, r *service.Request) ([]byte, error) {
	var idempotent bool
	var seconds time.Duration
	check.Must(fmt.Sscan(string(r.Body), &idempotent, &seconds))
	if _, again := l.begun.LoadOrStore(string(r.Body), true); again {
		l.repeated.Add(1)
		if !idempotent {
			l.t.Errorf("call %q ran twice", r.Body)
		}
	}
	if seconds%3 == 0 {
		ctx = context.WithoutCancel(ctx)
	}
	err := errors.Join(r.Send(ctx, []byte("re ")), clock.Sleep(ctx, seconds*time.Second))
	if err != nil && seconds%3 == 1 {
		err = service.Fail(503, "stopped")
	}
	return r.Body, err
}

// call makes one call after the other until the test is over.
func (l *restartLoad) call(m *service.Mesh, rng *rand.Rand, idempotent bool) {
	var opts []service.CallOption
	if idempotent {
		opts = append(opts, service.Idempotent())
	}
	// The first calls outlast two restarts, so some of them must move.
	for seconds := 100; !l.isOver.Load(); seconds = rng.IntN(70) {
		request := fmt.Sprint(idempotent, seconds, rng.Uint64())
		var answer []byte
		var err error
		if rng.IntN(2) == 0 {
			answer, err = m.Call(l.t.Context(), "job", []byte(request), opts...)
		} else {
			for piece, failure := range m.Stream(l.t.Context(), "job", []byte(request), opts...) {
				answer = append(answer, piece...)
				err = failure
			}
		}
		if idempotent && (err != nil || string(answer) != "re "+request) {
			l.t.Errorf("call %q: %q, %v", request, answer, err)
		}
	}
}

func TestARollingRestartFailsNoIdempotentCall(t *testing.T) {
	links := []zyretest.Link{{}, {Delay: 5 * ms, Jitter: 50 * ms, Loss: 0.05}, {Delay: 500 * ms, Rate: 8000}}
	for _, stop := range []string{"Service.Close", "Mesh.Close", "Node.Close", "Node.Shutdown"} {
		t.Run(stop, func(t *testing.T) {
			for seed := range long.Pick[uint64](1, 6) {
				zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
					l := &restartLoad{t: t}
					caller := meshtest.AddHost(lan, "caller")
					var workers []*zyretest.Host
					for i := range 4 {
						w := lan.Host(fmt.Sprint("worker", i), func(ctx context.Context, _ string) error { return l.work(ctx, stop) })
						lan.SetLink(w, caller.Host, links[seed%3])
						lan.SetLink(caller.Host, w, links[seed%3])
						workers = append(workers, w)
					}
					var calls sync.WaitGroup
					for i := range uint64(16) {
						calls.Go(func() { l.call(caller.Mesh, rand.New(rand.NewPCG(seed, i)), i%4 > 0) })
					}
					for _, w := range workers {
						time.Sleep(10 * time.Second)
						w.Stop()
						w.Start()
					}
					l.isOver.Store(true)
					calls.Wait()
					if l.repeated.Load() == 0 {
						t.Error("no call has moved")
					}
				})
			}
		})
	}
}

func TestOnlyAnErrorFromClosingMovesACall(t *testing.T) {
	for _, c := range []struct {
		err           error
		closes, moves bool
	}{
		{fmt.Errorf("storing: %w", zyre.ErrClosed), true, true},
		{fmt.Errorf("storing: %w", context.Canceled), true, true},
		{context.Canceled, false, false},
		{errors.New("no paper"), true, false},
		{errors.New("the service has ended"), false, false},
	} {
		simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, cat *meshtest.Host) {
			serve(t, bob.Mesh, "job", func(ctx context.Context, _ *service.Request) ([]byte, error) {
				serve(t, cat.Mesh, "job", reverse)
				if c.closes {
					bob.Mesh.Close(ctx)
				}
				time.Sleep(time.Second)
				return nil, c.err
			})
			_, err := ann.Mesh.Call(t.Context(), "job", nil, service.Idempotent())
			want := fmt.Sprintf(`call of "job": %v (500)`, c.err)
			if c.moves {
				want = "<nil>"
			}
			if fmt.Sprint(err) != want {
				t.Errorf("%+v: got %v, want %s", c, err, want)
			}
		})
	}
}
