package service_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// withPair runs test in virtual time, with two connected nodes.
func withPair(t *testing.T, test func(t *testing.T, caller, instance *service.Mesh)) {
	t.Helper()
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts := meshtest.AddLinked(lan, zyretest.Link{Delay: 5 * ms}, "ann", "bob")
		test(t, hosts[0].Mesh, hosts[1].Mesh)
	})
}

func wantFailure(t *testing.T, err error, code int, text string) {
	t.Helper()
	if f, ok := errors.AsType[*service.Failure](err); !ok || f.Code != code || !strings.Contains(f.Text, text) {
		t.Errorf("got %v, want failure %d with %q", err, code, text)
	}
}

// brokenError runs a function when it is asked for its text.
type brokenError struct{ run func() }

func (e *brokenError) Error() string {
	e.run()
	return ""
}

func TestHandlerBugsFailOnlyTheCall(t *testing.T) {
	mistakes := map[string]func() error{
		"returned a nil *service_test.brokenError": func() error { return (*brokenError)(nil) },
		"returned a nil *engine.Failure":           func() error { return (*service.Failure)(nil) },
		"panicked: runtime error":                  func() error { return fmt.Errorf("wrapped: %w", (*service.Failure)(nil)) },
		"panicked: in Error":                       func() error { return &brokenError{func() { panic("in Error") }} },
		"panicked: in the handler":                 func() error { panic("in the handler") },
		"called runtime.Goexit":                    func() error { runtime.Goexit(); return nil },
		"runtime.Goexit":                           func() error { return &brokenError{runtime.Goexit} },
	}
	withPair(t, func(t *testing.T, caller, instance *service.Mesh) {
		handler := func(_ context.Context, r *service.Request) ([]byte, error) { return nil, mistakes[string(r.Body)]() }
		serve(t, instance, "broken", handler, service.Parallel(1))
		for want := range mistakes {
			_, err := caller.Call(t.Context(), "broken", []byte(want))
			wantFailure(t, err, 500, want)
		}
		stats := string(check.Must(caller.Call(t.Context(), "broken.$stats", nil)))
		if want := `"num_requests":7,"num_errors":7`; !strings.Contains(stats, want) {
			t.Errorf("$stats is %s, want %s", stats, want)
		}
		for _, h := range []service.Handler{nil, service.Func[int, int](nil)} {
			if _, err := instance.Serve("nil", h); err == nil {
				t.Error("Serve accepted a nil handler")
			}
		}
	})
}

func TestStatsReportTheTimeSpentInHandlers(t *testing.T) {
	withPair(t, func(t *testing.T, caller, instance *service.Mesh) {
		serve(t, instance, "slow", func(context.Context, *service.Request) ([]byte, error) {
			time.Sleep(time.Second)
			return nil, nil
		})
		for range 2 {
			check.Must(caller.Call(t.Context(), "slow", nil))
		}
		stats := string(check.Must(caller.Call(t.Context(), "slow.$stats", nil)))
		if want := `"processing_time":2000000000,"average_processing_time":1000000000`; !strings.Contains(stats, want) {
			t.Errorf("$stats is %s, want %s", stats, want)
		}
	})
}

// logLines is an io.Writer that passes each line to a channel.
type logLines chan string

func (l logLines) Write(line []byte) (int, error) {
	l <- string(line)
	return len(line), nil
}

func TestMeshLogsToItsNode(t *testing.T) {
	lines := make(logLines, 8)
	log := slog.New(slog.NewTextHandler(lines, &slog.HandlerOptions{Level: slog.LevelError}))
	m := meshtest.Attach(t, zyretest.Start(t, zyre.Config{Logger: log}))
	serve(t, m, "broken", func(context.Context, *service.Request) ([]byte, error) { panic("oh") })
	_, err := m.Call(t.Context(), "broken", nil)
	wantFailure(t, err, 500, "oh")
	if line := <-lines; !strings.Contains(line, "service=broken panic=oh") {
		t.Errorf("the node logged %s", line)
	}
}

func TestHandlerContextHasTheCallersDeadline(t *testing.T) {
	withPair(t, func(t *testing.T, caller, instance *service.Mesh) {
		serve(t, instance, "left", func(ctx context.Context, r *service.Request) ([]byte, error) {
			deadline, ok := ctx.Deadline()
			if !ok {
				return []byte("none"), nil
			}
			defer time.Sleep(time.Second)
			return []byte(time.Until(deadline).Round(time.Second).String()), nil
		}, service.Parallel(1))
		verify := func(ctx context.Context, want string, opts ...service.CallOption) {
			if got, err := caller.Call(ctx, "left", nil, opts...); string(got) != want {
				t.Errorf("the handler has %q left, want %q: %v", got, want, err)
			}
		}
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		verify(t.Context(), "none")
		verify(ctx, "none", service.Key("0123456789abcdef"))
		var first sync.WaitGroup
		first.Go(func() { verify(ctx, "30s") })
		time.Sleep(ms)
		verify(ctx, "29s") // the time in the queue counts
		first.Wait()
	})
}

// The handler's timer and the engine's are due at the same instant. Whichever fires first, the
// caller must learn that the call timed out and may have run.
func TestHandlerThatReturnsAtItsDeadline(t *testing.T) {
	withPair(t, func(t *testing.T, m, _ *service.Mesh) {
		serve(t, m, "wait", func(ctx context.Context, _ *service.Request) ([]byte, error) {
			<-ctx.Done()
			return nil, ctx.Err()
		})
		for range 20 {
			// The wire has whole milliseconds, so the handler's deadline comes before the caller's.
			ctx, cancel := context.WithTimeout(t.Context(), time.Second+ms/2)
			_, err := m.Call(ctx, "wait", nil)
			cancel()
			wantFailure(t, err, 408, "")
		}
	})
}

func TestRequestOf(t *testing.T) {
	withPair(t, func(t *testing.T, caller, instance *service.Mesh) {
		serve(t, instance, "who", service.Func(func(ctx context.Context, _ int) (string, error) {
			r := service.RequestOf(ctx)
			return r.Caller.String() + r.Line("x-tag"), nil
		}))
		got, err := service.Do[string](t.Context(), caller, "who", 0, service.Line("x-tag", "!"))
		if want := caller.Node().ID().String() + "!"; got != want {
			t.Errorf("got %q, want %q: %v", got, want, err)
		}
		if r := service.RequestOf(t.Context()); r != nil {
			t.Errorf("outside a handler, RequestOf returns %v", r)
		}
	})
}

func TestMetadataIsCopied(t *testing.T) {
	withPair(t, func(t *testing.T, caller, instance *service.Mesh) {
		md := map[string]string{"zone": "a"}
		serve(t, instance, "work", reverse, service.Metadata(md))
		md["zone"] = "changed after Serve"
		time.Sleep(time.Second)
		for range 3 {
			got := caller.Instances("work")[0].Metadata
			if got["zone"] != "a" {
				t.Errorf("the metadata is %v", got)
			}
			got["zone"] = "changed by the caller"
		}
	})
}

func TestCallsFindTheirEndpoint(t *testing.T) {
	withPair(t, func(t *testing.T, ann, bob *service.Mesh) {
		serve(t, ann, "users.get", reverse)
		serve(t, bob, "users.get", reverse)
		time.AfterFunc(300*ms, func() { serve(t, bob, "users.put", reverse) })
		for range 20 {
			check.Must(ann.Call(t.Context(), "users.put", nil))
		}
		for want, opts := range map[time.Duration][]service.CallOption{600 * ms: nil, 0: {service.To(bob.Node().ID())}} {
			began := time.Now()
			_, err := ann.Call(t.Context(), "users.delete", nil, opts...)
			wantFailure(t, err, 404, "no such endpoint")
			if took := time.Since(began); took < want || took > want+50*ms {
				t.Errorf("the call failed after %v, want %v", took, want)
			}
		}
	})
}

func TestNested404IsNotRetried(t *testing.T) {
	withPair(t, func(t *testing.T, ann, bob *service.Mesh) {
		runs := 0
		for _, m := range []*service.Mesh{ann, bob} {
			serve(t, m, "orders.place", func(ctx context.Context, _ *service.Request) ([]byte, error) {
				runs++
				return m.Call(ctx, "orders.missing", nil, service.NoWait())
			})
		}
		time.Sleep(time.Second)
		for want := 1; want <= 10; want++ {
			_, err := ann.Call(t.Context(), "orders.place", nil)
			wantFailure(t, err, 404, "no such endpoint")
			if runs != want {
				t.Fatalf("%d calls ran the handler %d times", want, runs)
			}
		}
	})
}

func TestOnlyFailureCodesFrom400To599AreKept(t *testing.T) {
	withPair(t, func(t *testing.T, caller, instance *service.Mesh) {
		serve(t, instance, "fail", service.Func(func(_ context.Context, code int) (int, error) {
			return 0, &service.Failure{Code: code, Text: "no"}
		}))
		for code, want := range map[int]int{399: 500, 400: 400, 599: 599, 600: 500} {
			_, err := service.Do[int](t.Context(), caller, "fail", code)
			wantFailure(t, err, want, "no")
		}
	})
}
