package service_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

// simulate runs a test with connected hosts.
func simulate(t *testing.T, link zyretest.Link, test func(t *testing.T, ann, bob, cat *meshtest.Host)) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts := meshtest.AddLinked(lan, link, "ann", "bob", "cat")
		test(t, hosts[0], hosts[1], hosts[2])
	})
}

func within(t *testing.T, d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}

func hang(ctx context.Context, _ *service.Request) ([]byte, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestANestedErrorIsAFailure(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		var ran atomic.Int32
		serve(t, bob.Mesh, "full", func(context.Context, *service.Request) ([]byte, error) {
			return nil, fmt.Errorf("the queue is full: %w", service.ErrBusy)
		})
		serve(t, bob.Mesh, "order", func(ctx context.Context, r *service.Request) ([]byte, error) {
			ran.Add(1)
			_, err := bob.Mesh.Call(ctx, string(r.Body), nil, service.NoWait())
			return nil, fmt.Errorf("the order is saved, but: %w", err)
		})
		if _, err := ann.Mesh.Call(within(t, time.Minute), "full", nil); !errors.Is(err, service.ErrBusy) {
			t.Errorf("a handler that refuses: %v", err)
		}
		for _, nested := range []string{"full", "nobody"} {
			ran.Store(0)
			_, err := ann.Mesh.Call(within(t, time.Minute), "order", []byte(nested))
			failure, ok := errors.AsType[*service.Failure](err)
			if !ok || failure.Code != 500 || errors.Is(err, service.ErrBusy) || errors.Is(err, service.ErrNoInstance) || ran.Load() != 1 {
				t.Errorf("%s: ran %d times: %v", nested, ran.Load(), err)
			}
		}
	})
}

func TestAKeyRunsOnceAfterATimeout(t *testing.T) {
	for _, pause := range []time.Duration{0, time.Second} {
		simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, cat *meshtest.Host) {
			var ran atomic.Int32
			for _, h := range []*meshtest.Host{bob, cat} {
				serve(t, h.Mesh, "pay", func(context.Context, *service.Request) ([]byte, error) {
					ran.Add(1)
					time.Sleep(1500 * ms)
					return []byte("paid"), nil
				}, service.Parallel(1), service.Waiting(0))
			}
			key := service.Key("0123456789abcdef")
			if _, err := ann.Mesh.Call(within(t, time.Second), "pay", nil, key); !errors.Is(err, service.ErrInDoubt) {
				t.Errorf("the first attempt: %v", err)
			}
			time.Sleep(pause)
			answer, err := ann.Mesh.Call(t.Context(), "pay", nil, key)
			if string(answer) != "paid" || ran.Load() != 1 {
				t.Errorf("ran %d times: %q, %v", ran.Load(), answer, err)
			}
		})
	}
}

func TestATimeoutIsInDoubt(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		serve(t, bob.Mesh, "slow", hang)
		time.Sleep(time.Second)
		failures := 0
		for _, caller := range []*meshtest.Host{ann, bob} {
			// The instance counts whole milliseconds, so it may time out first.
			for _, limit := range []time.Duration{30 * ms, 30*ms + 990*time.Microsecond} {
				_, err := caller.Mesh.Call(within(t, limit), "slow", nil)
				if !errors.Is(err, service.ErrInDoubt) || !errors.Is(err, context.DeadlineExceeded) {
					t.Error(err)
				}
				if failure, ok := errors.AsType[*service.Failure](err); ok && failure.Code == 408 {
					failures++
				}
			}
		}
		if failures == 0 {
			t.Error("no timeout was a Failure")
		}
	})
}

func TestAnEndedContextSendsNothing(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		serve(t, bob.Mesh, "fire", func(context.Context, *service.Request) ([]byte, error) {
			t.Error("the call has run")
			return nil, nil
		})
		time.Sleep(time.Second)
		ctx := within(t, 0)
		verify := func(err error) {
			t.Helper()
			if !errors.Is(err, context.DeadlineExceeded) || errors.Is(err, service.ErrInDoubt) {
				t.Error(err)
			}
		}
		for _, caller := range []*service.Mesh{ann.Mesh, bob.Mesh} {
			_, err := caller.Call(ctx, "fire", nil)
			verify(err)
			for _, err := range caller.Stream(ctx, "fire", make([]byte, 100_000)) {
				verify(err)
			}
			for _, err := range caller.CallAll(ctx, "fire", nil) {
				verify(err)
			}
		}
		time.Sleep(time.Second)
	})
}

func TestAStreamEndsWithItsContext(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		serve(t, bob.Mesh, "tail", func(ctx context.Context, r *service.Request) ([]byte, error) {
			for r.Send(ctx, make([]byte, 1000)) == nil {
				time.Sleep(ms)
			}
			return nil, ctx.Err()
		})
		ctx, cancel := context.WithCancel(t.Context())
		defer time.AfterFunc(time.Second, cancel).Stop()
		began := time.Now()
		var last error
		for _, last = range ann.Mesh.Stream(ctx, "tail", nil) {
			time.Sleep(300 * ms)
		}
		if took := time.Since(began); took > 2*time.Second || !errors.Is(last, context.Canceled) {
			t.Errorf("after %v: %v", took, last)
		}
	})
}

func TestAnIdempotentStreamIsRepeated(t *testing.T) {
	for _, same := range []bool{true, false} {
		simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, cat *meshtest.Host) {
			whole := strings.Repeat("0123456789", 100_000)
			serve(t, bob.Mesh, "test", func(ctx context.Context, r *service.Request) ([]byte, error) {
				r.Send(ctx, []byte(whole[:700_001]))
				return hang(ctx, r)
			})
			var got string
			var last error
			for piece, err := range ann.Mesh.Stream(t.Context(), "test", nil, service.Idempotent()) {
				if got == "" {
					bob.Kill()
					serve(t, cat.Mesh, "test", func(context.Context, *service.Request) ([]byte, error) {
						if same {
							return []byte(whole), nil
						}
						return []byte("x" + whole[1:]), nil
					})
				}
				got += string(piece)
				last = err
			}
			if same && (got != whole || last != nil) || !same && (got != whole[:700_001] || !errors.Is(last, service.ErrInDoubt)) {
				t.Errorf("the same answer: %v; got %d bytes, %v", same, len(got), last)
			}
		})
	}
}

func TestStuckCallsDoNotBlockOthers(t *testing.T) {
	simulate(t, zyretest.Link{Delay: 5 * ms}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		serve(t, bob.Mesh, "idle", hang)
		serve(t, bob.Mesh, "photo", func(context.Context, *service.Request) ([]byte, error) { return make([]byte, 2<<20), nil })
		for range 20 {
			go ann.Mesh.Call(t.Context(), "idle", nil)
			go func() {
				for range ann.Mesh.Stream(t.Context(), "photo", nil) {
					<-t.Context().Done() // This caller stops reading.
				}
			}()
		}
		time.Sleep(time.Minute)
		if answer, err := ann.Mesh.Call(within(t, time.Second), "photo", nil); len(answer) != 2<<20 {
			t.Error(err)
		}
	})
}

func TestABurstOfCallsLosesNone(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		serve(t, bob.Mesh, "job", reverse)
		var calls sync.WaitGroup
		var failed atomic.Int32
		for range 5000 {
			calls.Go(func() {
				if _, err := ann.Mesh.Call(within(t, time.Minute), "job", nil); err != nil {
					failed.Add(1)
				}
			})
		}
		calls.Wait()
		if failed.Load() > 0 {
			t.Errorf("%d calls have failed", failed.Load())
		}
	})
}

func TestWaitingCallLogsTheReason(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		var log strings.Builder
		ann.Mesh.Close(t.Context())
		m := check.Must(service.Attach(ann.Mesh.Node(), service.Options{Logger: slog.New(slog.NewTextHandler(&log, nil))}))
		defer m.Close(t.Context())
		serve(t, bob.Mesh, "slow", hang)
		serve(t, bob.Mesh, "full", func(context.Context, *service.Request) ([]byte, error) { return nil, service.ErrBusy })
		for name, want := range map[string]string{"slow": "", "full": "all instances are busy", "nobody": "no peer offers"} {
			log.Reset()
			m.Call(within(t, time.Minute), name, nil)
			synctest.Wait()
			if got := log.String(); !strings.Contains(got, want) || strings.Count(got, "\n") != min(len(want), 1) {
				t.Errorf("%s: the log has %q", name, got)
			}
			check.Equal(t, name+" is a warning", strings.Contains(log.String(), "level=WARN"), name == "nobody")
		}
	})
}
