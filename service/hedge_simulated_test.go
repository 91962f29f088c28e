package service_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// hedged has a caller and two instances. A call always goes to first, because second starts to serve a
// second later.
type hedged struct {
	lan                   *zyretest.LAN
	caller, first, second *meshtest.Host
	secondRuns            atomic.Int64
}

func withHedged(t *testing.T, first service.Handler, test func(t *testing.T, h *hedged)) {
	t.Parallel()
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts := meshtest.AddLinked(lan, zyretest.Link{Delay: ms}, "caller", "first", "second")
		h := &hedged{lan: lan, caller: hosts[0], first: hosts[1], second: hosts[2]}
		check.Must(h.first.Mesh.Serve("test", first))
		time.Sleep(time.Second)
		test(t, h)
	})
}

// call makes a call with a deadline of 20 s. second starts to serve after delay.
func (h *hedged) call(t *testing.T, delay time.Duration, body []byte, opts ...service.CallOption) (by zyre.ID, err error) {
	time.AfterFunc(delay, func() {
		check.Must(h.second.Mesh.Serve("test", func(context.Context, *service.Request) ([]byte, error) {
			h.secondRuns.Add(1)
			return nil, nil
		}))
	})
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	_, err = h.caller.Mesh.Call(ctx, "test", body, append(opts, service.AnsweredBy(&by))...)
	return by, err
}

func answerAfter(d time.Duration) service.Handler {
	return func(ctx context.Context, _ *service.Request) ([]byte, error) {
		select {
		case <-time.After(d):
		case <-ctx.Done():
		}
		return nil, ctx.Err()
	}
}

func TestAnIdempotentCallDoesNotWaitForADeadHost(t *testing.T) {
	for name, c := range map[string]struct {
		size          int
		delay, within time.Duration
	}{
		"short":               {0, time.Second, 7 * time.Second},
		"one whisper":         {4 << 10, time.Second, 7 * time.Second},
		"request in transfer": {12 << 20, time.Second, 8 * time.Second},
		"late second":         {0, 10 * time.Second, 12 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			withHedged(t, answerAfter(0), func(t *testing.T, h *hedged) {
				check.Must(h.caller.Mesh.Call(t.Context(), "test", make([]byte, 20<<10))) // Now the link is paced.
				h.first.PowerOff()
				began := time.Now()
				by, err := h.call(t, c.delay, make([]byte, c.size), service.Idempotent())
				if took := time.Since(began); err != nil || took > c.within {
					t.Errorf("got %v after %v, want success within %v", err, took, c.within)
				}
				if by != h.second.ID() {
					t.Errorf("answered by %v, want the second instance", by)
				}
			})
		})
	}
}

func TestOtherCallsStayWithADeadHost(t *testing.T) {
	for name, options := range map[string]func(*hedged) []service.CallOption{
		"not idempotent": func(*hedged) []service.CallOption { return nil },
		"key": func(*hedged) []service.CallOption {
			return []service.CallOption{service.Idempotent(), service.Key("0123456789abcdef")}
		},
		"to": func(h *hedged) []service.CallOption {
			return []service.CallOption{service.Idempotent(), service.To(h.first.ID())}
		},
	} {
		t.Run(name, func(t *testing.T) {
			withHedged(t, answerAfter(0), func(t *testing.T, h *hedged) {
				h.first.PowerOff()
				_, err := h.call(t, time.Second, nil, options(h)...)
				if !errors.Is(err, service.ErrInDoubt) || h.secondRuns.Load() > 0 {
					t.Errorf("got %v and %d other runs, want ErrInDoubt and none", err, h.secondRuns.Load())
				}
			})
		})
	}
}

// The answer to a PING waits behind a message that takes longer than the call.
func TestACallIsNotHedgedWhileDataArrives(t *testing.T) {
	withHedged(t, answerAfter(time.Minute), func(t *testing.T, h *hedged) {
		h.lan.SetLink(h.first.Host, h.caller.Host, zyretest.Link{Rate: 20_000})
		if err := h.first.Mesh.Node().Whisper(t.Context(), h.caller.ID(), make([]byte, 500_000)); err != nil {
			t.Fatal(err)
		}
		_, err := h.call(t, time.Second, nil, service.Idempotent())
		if !errors.Is(err, context.DeadlineExceeded) || h.secondRuns.Load() > 0 {
			t.Errorf("got %v and %d other runs, want a timeout and none", err, h.secondRuns.Load())
		}
	})
}

func TestTheLosingAttemptIsCanceled(t *testing.T) {
	var canceled atomic.Bool
	wait := func(ctx context.Context, _ *service.Request) ([]byte, error) {
		<-ctx.Done()
		canceled.Store(!errors.Is(ctx.Err(), context.DeadlineExceeded))
		return nil, ctx.Err()
	}
	withHedged(t, wait, func(t *testing.T, h *hedged) {
		h.lan.Cut(h.first.Host, h.caller.Host)
		if _, err := h.call(t, time.Second, nil, service.Idempotent()); err != nil {
			t.Fatal(err)
		}
		h.lan.Heal()
		time.Sleep(10 * time.Second)
		if !canceled.Load() {
			t.Error("the first handler was not canceled")
		}
	})
}
