package service_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// answersAs returns a handler that sleeps for the duration in its request, and responds with name.
func answersAs(name string) service.Handler {
	return func(ctx context.Context, r *service.Request) ([]byte, error) {
		d, _ := time.ParseDuration(string(r.Body))
		return []byte(name), clock.Sleep(ctx, d)
	}
}

// resultOf returns the response to a call, or its error.
func resultOf(from *meshtest.Host, name, body string, opts ...service.CallOption) string {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	answer, err := from.Mesh.Call(ctx, name, []byte(body), opts...)
	if err != nil {
		return err.Error()
	}
	return string(answer)
}

// stallShutdown starts the Shutdown of h, which closes an endpoint and then waits until resume is called.
func stallShutdown(t *testing.T, h *meshtest.Host, newest string, opts ...service.ServeOption) (resume func()) {
	resumed := make(chan struct{})
	h.Mesh.Node().OnShutdown("stall", func(context.Context) error { <-resumed; return nil })
	serve(t, h.Mesh, newest, reverse, opts...)
	time.Sleep(time.Second)
	go h.Mesh.Node().Shutdown(context.Background())
	time.Sleep(time.Second)
	return func() {
		close(resumed)
		check.NoError(t, h.Mesh.Node().Shutdown(context.Background()))
	}
}

func TestCallersPreferTheInstancesThatStay(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, cat *meshtest.Host) {
		serve(t, bob.Mesh, "job", answersAs("bob"))
		serve(t, cat.Mesh, "job", answersAs("cat"))
		defer stallShutdown(t, bob, "job.newest")()
		var calls sync.WaitGroup
		for range 5 {
			calls.Go(func() { check.Equal(t, "any instance", resultOf(ann, "job", "1s"), "cat") })
		}
		calls.Wait()
		check.Equal(t, "named receiver", resultOf(ann, "job", "", service.To(bob.ID()), service.NoWait()), "bob")
		check.Equal(t, "CallAll", allResults(ann, "job"), []string{"bob <nil>", "cat <nil>"})
	})
}

// allResults returns the sorted responses and errors of CallAll.
func allResults(from *meshtest.Host, name string) (all []string) {
	for answer, err := range from.Mesh.CallAll(context.Background(), name, nil) {
		all = append(all, fmt.Sprintf("%s %v", answer.Body, err))
	}
	slices.Sort(all)
	return all
}

func TestCallsToAStoppingNodeKeepTheirOrder(t *testing.T) {
	simulate(t, zyretest.Link{Delay: 20 * ms}, func(t *testing.T, ann, bob, cat *meshtest.Host) {
		var got, want []string
		serve(t, bob.Mesh, "step", func(_ context.Context, r *service.Request) ([]byte, error) {
			time.Sleep(100 * ms)
			got = append(got, string(r.Body))
			return nil, nil
		}, service.Parallel(1))
		serve(t, cat.Mesh, "step", reverse)
		var calls sync.WaitGroup
		calls.Go(func() {
			for i := range 60 {
				time.Sleep(50 * ms)
				want = append(want, fmt.Sprint(i))
				calls.Go(func() { check.Equal(t, "result", resultOf(ann, "step", fmt.Sprint(i), service.To(bob.ID())), "") })
			}
		})
		defer stallShutdown(t, bob, "newest")()
		calls.Wait()
		check.Equal(t, "order", got, want)
	})
}

func TestAdjacentEndpointsStayOpenWhileOneFinishesItsCalls(t *testing.T) {
	for _, names := range [][]string{{"halt", "drive"}, {"drive", "halt"}} {
		simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
			for _, name := range names {
				serve(t, bob.Mesh, name, answersAs("bob"))
			}
			var running sync.WaitGroup
			defer running.Wait()
			running.Go(func() { check.Equal(t, "drive", resultOf(ann, "drive", "20s"), "bob") })
			time.Sleep(2 * time.Second)
			running.Go(func() { resultOf(ann, "halt", "2s") }) // Both are busy when Shutdown begins.
			time.Sleep(time.Second)
			running.Go(func() {
				began := time.Now()
				check.NoError(t, bob.Mesh.Node().Shutdown(t.Context()))
				check.Equal(t, "duration", time.Since(began).Round(time.Second), 17*time.Second)
			})
			time.Sleep(10 * time.Second)
			check.Equal(t, "halt", allResults(ann, "halt"), []string{"bob <nil>"})
			check.Equal(t, "instances that accept a drive", len(ann.Mesh.Instances("drive")), 0)
		})
	}
}

func TestCallsThatHangGet30SecondsInTotal(t *testing.T) {
	for _, newer := range []string{"1h", "500ms"} {
		simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
			serve(t, bob.Mesh, "older", answersAs("bob"))
			serve(t, bob.Mesh, "newer", answersAs("bob"))
			go ann.Mesh.Call(t.Context(), "older", []byte("1h"))
			for range 3 {
				time.Sleep(700 * ms)
				go func() {
					for result := "bob"; result == "bob"; {
						result = resultOf(ann, "newer", newer, service.NoWait())
					}
				}()
			}
			time.Sleep(time.Second)
			began := time.Now()
			check.NoError(t, bob.Mesh.Node().Shutdown(t.Context()))
			check.Equal(t, "duration", time.Since(began).Truncate(time.Second), 30*time.Second)
		})
	}
}

func TestAnEndpointClosesWhenANewCallCouldNotFinish(t *testing.T) {
	const s, never = time.Second, time.Hour
	for _, c := range []struct {
		earlier                  []time.Duration
		isLate                   bool // the other endpoint's call begins after Shutdown
		deadline, cancel, closes time.Duration
	}{
		{earlier: []time.Duration{2 * s}, deadline: 10 * s, cancel: never, closes: 7500 * ms},
		{earlier: []time.Duration{8 * s, 0, 0, 0}, deadline: 10 * s, cancel: never, closes: 7500 * ms},
		{earlier: []time.Duration{4 * s}, deadline: 4 * s, cancel: never, closes: 0},
		{earlier: []time.Duration{800 * ms}, deadline: never, cancel: 0, closes: s}, // The grace period is 2 s.
		{earlier: []time.Duration{800 * ms}, deadline: never, cancel: 3 * s, closes: 4 * s},
		{earlier: []time.Duration{400 * ms}, deadline: 10 * s, cancel: 9 * s, closes: 9500 * ms},
		{earlier: []time.Duration{0, 2 * s}, isLate: true, deadline: 10 * s, cancel: never, closes: 6 * s},
		{earlier: []time.Duration{0, 3 * s}, isLate: true, deadline: 10 * s, cancel: never, closes: 5 * s},
		{earlier: []time.Duration{0, 6 * s}, isLate: true, deadline: 10 * s, cancel: never, closes: 2500 * ms},
	} {
		simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
			serve(t, bob.Mesh, "job", answersAs("bob"))
			serve(t, bob.Mesh, "slow", answersAs("bob"))
			for _, takes := range c.earlier {
				resultOf(ann, "job", takes.String())
			}
			if c.isLate {
				go resultOf(ann, "job", "9s") // It keeps the other endpoint open.
				time.AfterFunc(1200*ms, func() { resultOf(ann, "slow", "20s") })
			} else {
				go resultOf(ann, "slow", "20s")
			}
			time.Sleep(s)
			ctx, cancel := context.WithTimeout(t.Context(), c.deadline)
			defer time.AfterFunc(c.cancel, cancel).Stop()
			if c.isLate {
				go resultOf(ann, "slow", "400ms") // This one keeps "job" open until the slow call has begun.
				time.Sleep(ms)
			}
			began := time.Now()
			go bob.Mesh.Node().Shutdown(ctx)
			for len(ann.Mesh.Node().PeersByGroup("@job")) > 0 {
				time.Sleep(10 * ms)
			}
			check.Equal(t, fmt.Sprintf("%+v", c), time.Since(began).Round(100*ms), c.closes)
			bob.Mesh.Node().Shutdown(context.Background())
		})
	}
}

func TestQueuedCallsLeaveAStoppingNodeIfTheyCan(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, cat *meshtest.Host) {
		serve(t, bob.Mesh, "job", answersAs("bob"), service.Parallel(1))
		var calls sync.WaitGroup
		for _, c := range []struct {
			to   zyre.ID
			want string
		}{{want: "bob"}, {want: "cat"}, {bob.ID(), "bob"}} {
			calls.Go(func() { check.Equal(t, "result", resultOf(ann, "job", "9s", service.To(c.to)), c.want) })
			time.Sleep(time.Second)
		}
		serve(t, cat.Mesh, "job", answersAs("cat"))
		defer stallShutdown(t, bob, "newest")()
		calls.Wait()
	})
}

func TestAHandlerThatHangsUsesOneGracePeriodAndIsNamed(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		bob.Mesh.Node().OnShutdown("database", func(ctx context.Context) error { return clock.Sleep(ctx, 1500*ms) })
		serve(t, bob.Mesh, "hangs", answersAs("bob"))
		serve(t, bob.Mesh, "idle", answersAs("bob"))
		go resultOf(ann, "hangs", "1h")
		time.Sleep(2 * time.Second)
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		text := fmt.Sprint(bob.Mesh.Node().Shutdown(ctx))
		for layer, hasFailed := range map[string]bool{`"hangs"`: true, `"idle"`: false, "database": false} {
			check.Equal(t, layer+" in "+text, strings.Contains(text, layer), hasFailed)
		}
	})
}

func TestARetryFindsItsKeyAtAnEndpointThatHasClosed(t *testing.T) {
	stops := map[string]func(*meshtest.Host, *service.Service){
		"Service.Close": func(_ *meshtest.Host, s *service.Service) { s.Close(context.Background()) },
		"Mesh.Close":    func(h *meshtest.Host, _ *service.Service) { h.Mesh.Close(context.Background()) },
		"Node.Shutdown": func(h *meshtest.Host, _ *service.Service) { h.Mesh.Node().Shutdown(context.Background()) },
	}
	for name, stop := range stops {
		simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, cat *meshtest.Host) {
			runs := 0
			pay := serve(t, bob.Mesh, "pay", func(_ context.Context, r *service.Request) ([]byte, error) {
				runs++
				d, _ := time.ParseDuration(string(r.Body))
				time.Sleep(d)
				return []byte("bob"), nil
			})
			stored, running := service.Key("stored-0123456789"), service.Key("running-0123456789")
			resultOf(ann, "pay", "", stored)
			short, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			ann.Mesh.Call(short, "pay", []byte("10s"), running)
			serve(t, cat.Mesh, "pay", answersAs("cat"))
			go stop(bob, pay)
			time.Sleep(time.Second)
			check.Equal(t, name+": new key", resultOf(ann, "pay", "", service.Key("new-key-0123456789")), "cat")
			check.Equal(t, name+": stored", resultOf(ann, "pay", "", stored), "bob")
			check.Equal(t, name+": from another node", resultOf(cat, "pay", "", stored, service.To(bob.ID())), "bob")
			check.Equal(t, name+": running", resultOf(ann, "pay", "10s", running), "bob")
			check.Equal(t, name+": runs", runs, 2)
			time.Sleep(time.Second)
			want := map[bool]string{true: "bob", false: "cat"}[name == "Service.Close"]
			check.Equal(t, name+": afterwards", resultOf(ann, "pay", "", stored), want)
		})
	}
}

func TestShutdownAcceptsCallsThatHaveNowhereElseToGo(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, cat *meshtest.Host) {
		runs := 0
		serve(t, bob.Mesh, "job.keyed", func(context.Context, *service.Request) ([]byte, error) {
			runs++
			return fmt.Append(nil, runs), nil
		})
		key := service.Key("0123456789abcdef")
		resultOf(ann, "job.keyed", "", key)
		serve(t, bob.Mesh, "job", answersAs("bob"), service.Also("rare"))
		serve(t, bob.Mesh, "alone", answersAs("bob"))
		serve(t, cat.Mesh, "job", answersAs("cat"), service.Also("keyed"))
		defer stallShutdown(t, bob, "newest")()
		check.Equal(t, "only instance", resultOf(ann, "alone", "", service.To(bob.ID()), service.NoWait()), "bob")
		check.Equal(t, "only one with the endpoint", resultOf(ann, "job.rare", ""), "bob")
		check.Equal(t, "named receiver", resultOf(ann, "job", "", service.To(bob.ID())), "bob")
		check.Equal(t, "retry", resultOf(ann, "job.keyed", "", key), "1")
		defer stallShutdown(t, cat, "newest")()
		_, err := ann.Mesh.Call(t.Context(), "job", nil, service.NoWait())
		check.NoError(t, err)
	})
}

func TestTheEndpointsOfLayersStayOpen(t *testing.T) {
	layer := []service.ServeOption{hooks.LayerEndpoint[*service.Service]}
	for _, c := range []struct {
		newest       string
		older, newer []service.ServeOption
	}{{"newest", layer, nil}, {"newest", nil, layer}, {"zyre-chat/0123456789abcdef", nil, nil}} {
		simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, cat *meshtest.Host) {
			serve(t, bob.Mesh, "job", answersAs("bob"), c.older...)
			serve(t, cat.Mesh, "job", answersAs("cat"))
			defer stallShutdown(t, bob, c.newest, c.newer...)()
			check.Equal(t, "result", resultOf(ann, "job", "", service.To(bob.ID()), service.NoWait()), "bob")
			check.Equal(t, "stopping nodes", len(ann.Mesh.Node().PeersByGroup(naming.StoppingGroup)), 1)
		})
	}
}

func TestHandlersCallANewerEndpointDuringShutdown(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		bob.Mesh.Node().OnShutdown("database", func(ctx context.Context) error {
			_, err := bob.Mesh.Call(ctx, "inner", nil, service.NoWait())
			check.Equal(t, "closed before the next layer", errors.Is(err, service.ErrNoInstance), true)
			return nil
		})
		serve(t, bob.Mesh, "outer", func(ctx context.Context, _ *service.Request) ([]byte, error) {
			time.Sleep(5 * time.Second)
			check.Equal(t, "instances for others", len(ann.Mesh.Instances("inner")), 0)
			check.Equal(t, "with another context", resultOf(bob, "inner", ""), "bob")
			unrelated := make(chan string)
			go func() { unrelated <- resultOf(bob, "inner", "", service.NoWait()) }()
			check.Equal(t, "a call that is not nested", <-unrelated, `call of "inner": all instances are busy`)
			return bob.Mesh.Call(ctx, "inner", []byte("1s"))
		})
		serve(t, bob.Mesh, "inner", answersAs("bob"), service.Parallel(1))
		resultOf(ann, "inner", "29s") // After such a long call, Shutdown seals it immediately.
		var calls sync.WaitGroup
		for range 2 {
			calls.Go(func() { check.Equal(t, "result", resultOf(ann, "outer", ""), "bob") })
		}
		time.Sleep(2 * time.Second)
		check.NoError(t, bob.Mesh.Node().Shutdown(t.Context()))
		calls.Wait()
	})
}

func TestShutdownCancelsHandlersAfter30Seconds(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		serve(t, bob.Mesh, "job", answersAs("bob"))
		result := make(chan string, 1)
		go func() { result <- resultOf(ann, "job", "1h") }()
		time.Sleep(2 * time.Second)
		began := time.Now()
		check.NoError(t, bob.Mesh.Node().Shutdown(t.Context()))
		check.Equal(t, "duration", time.Since(began).Round(time.Second), 30*time.Second)
		check.Equal(t, "result", <-result, `call of "job": the service has ended (500)`)
	})
}

func TestALayerThatClosesFirstInterruptsItsHandlers(t *testing.T) {
	for cause, warnings := range map[error]int{zyre.ErrClosed: 1, syscall.ECONNREFUSED: 1, context.Canceled: 0} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			var log strings.Builder
			ann := meshtest.AddHost(lan, "ann")
			bob := meshtest.AddHostWith(lan, "bob", zyre.Config{Logger: slog.New(slog.NewTextHandler(&log, nil))})
			serve(t, bob.Mesh, "inner", func(context.Context, *service.Request) ([]byte, error) {
				time.Sleep(2 * time.Second)
				return nil, cause
			})
			serve(t, bob.Mesh, "outer", func(ctx context.Context, _ *service.Request) ([]byte, error) {
				return bob.Mesh.Call(ctx, "inner", nil)
			})
			resume := stallShutdown(t, bob, "newest", hooks.LayerEndpoint)
			check.Equal(t, "not idempotent", resultOf(ann, "inner", ""), fmt.Sprintf(`call of "inner": %v (500)`, cause))
			for _, name := range []string{"outer", "inner"} {
				time.AfterFunc(time.Second, func() { serve(t, ann.Mesh, name, answersAs("ann")) })
				check.Equal(t, name, resultOf(ann, name, "", service.Idempotent()), "ann")
			}
			resume()
			check.Equal(t, "warnings", strings.Count(log.String(), "open it before calling Serve"), warnings)
		})
	}
}

func TestACallThatCrossesTheDeadlineOfShutdownIsRefused(t *testing.T) {
	simulate(t, zyretest.Link{Delay: 20 * ms}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		serve(t, bob.Mesh, "job", answersAs("bob"))
		serve(t, bob.Mesh, "slow", answersAs("bob"))
		go resultOf(ann, "slow", "1h")
		time.Sleep(10 * time.Second)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		go bob.Mesh.Node().Shutdown(ctx)
		time.Sleep(time.Second)
		check.Equal(t, "result", resultOf(ann, "job", "", service.NoWait()), `call of "job": all instances are busy`)
		check.Equal(t, "timed out", errors.Is(bob.Mesh.Node().Shutdown(ctx), context.DeadlineExceeded), true)
	})
}

func TestAFailedNestedCallIsNoInterruption(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		serve(t, ann.Mesh, "inner", func(context.Context, *service.Request) ([]byte, error) {
			serve(t, ann.Mesh, "outer", answersAs("ann"))
			return nil, errors.New("no paper")
		})
		serve(t, bob.Mesh, "outer", func(ctx context.Context, _ *service.Request) ([]byte, error) {
			return bob.Mesh.Call(ctx, "inner", nil)
		})
		defer stallShutdown(t, bob, "newest")()
		check.Equal(t, "result", resultOf(ann, "outer", "", service.Idempotent()), `call of "outer": no paper (500)`)
	})
}

func TestAHandlerThatOutlivesItsCallerCanCallOtherEndpoints(t *testing.T) {
	for _, c := range []struct{ first, callee string }{{"order", "older"}, {"order", "newer"}, {"spawn", "older"}} {
		simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
			result := make(chan string, 1)
			serve(t, bob.Mesh, "older", answersAs("bob"))
			serve(t, bob.Mesh, "order", func(context.Context, *service.Request) ([]byte, error) {
				time.Sleep(5 * time.Second)
				result <- resultOf(bob, c.callee, "")
				return nil, nil
			})
			serve(t, bob.Mesh, "newer", answersAs("bob"))
			serve(t, bob.Mesh, "spawn", func(ctx context.Context, _ *service.Request) ([]byte, error) {
				go bob.Mesh.Call(context.WithoutCancel(ctx), "order", nil)
				return nil, nil
			})
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
			defer cancel()
			go ann.Mesh.Call(ctx, c.first, nil)
			time.Sleep(3 * time.Second)
			began := time.Now()
			check.NoError(t, bob.Mesh.Node().Shutdown(t.Context()))
			check.Equal(t, fmt.Sprint(c), <-result, "bob")
			check.Equal(t, "duration", time.Since(began).Round(time.Second), 2*time.Second)
		})
	}
}

func TestAHandlerThatNeedsAClosedEndpointIsInterrupted(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, cat *meshtest.Host) {
		serve(t, bob.Mesh, "outer", func(ctx context.Context, _ *service.Request) ([]byte, error) {
			serve(t, cat.Mesh, "outer", answersAs("cat"))
			serve(t, cat.Mesh, "inner", answersAs("cat"))
			time.Sleep(time.Second)
			check.Equal(t, "at any instance", resultOf(bob, "inner", ""), "cat")
			return bob.Mesh.Call(ctx, "inner", nil, service.To(bob.ID()))
		})
		defer stallShutdown(t, bob, "inner")()
		check.Equal(t, "result", resultOf(ann, "outer", "", service.Idempotent()), "cat")
	})
}
