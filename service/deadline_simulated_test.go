package service_test

import (
	"context"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A handler learns why its caller has stopped waiting, whether the caller's STOP arrives before the
// handler's own deadline, at it, or not at all.
func TestHandlerSeesWhyItsCallerLeft(t *testing.T) {
	const timeout = 300 * ms
	type row struct {
		stopDelay time.Duration // that of the request is 50 ms
		cancels   bool
		isEndless bool // the call has no deadline
		options   []service.CallOption
		want      error
	}
	rows := map[string]row{
		"timeout, early STOP":   {stopDelay: ms, want: context.DeadlineExceeded},
		"timeout, STOP on time": {stopDelay: 50 * ms, want: context.DeadlineExceeded},
		"timeout, late STOP":    {stopDelay: 200 * ms, want: context.DeadlineExceeded},
		"canceled":              {stopDelay: ms, cancels: true, want: context.Canceled},
		"canceled, late STOP":   {stopDelay: 200 * ms, cancels: true, want: context.DeadlineExceeded},
		"timeout with a key":    {stopDelay: ms, options: []service.CallOption{service.Key("0123456789abcdef")}, want: context.Canceled},
		"idle timeout":          {stopDelay: ms, isEndless: true, options: []service.CallOption{service.Patience(timeout)}, want: context.Canceled},
	}
	for name, r := range rows {
		for way, wait := range waysToWait {
			t.Run(name+", "+way, func(t *testing.T) {
				zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
					hosts := meshtest.AddLinked(lan, zyretest.Link{Delay: 50 * ms}, "ann", "bob")
					seen := make(chan error, 1)
					check.Must(hosts[1].Mesh.Serve("wait", func(ctx context.Context, _ *service.Request) ([]byte, error) {
						lan.SetLink(hosts[0].Host, hosts[1].Host, zyretest.Link{Delay: r.stopDelay})
						seen <- wait(ctx)
						return nil, nil
					}))
					time.Sleep(time.Second)
					ctx, cancel := context.WithTimeout(t.Context(), timeout)
					defer cancel()
					if r.isEndless {
						ctx = t.Context()
					}
					if r.cancels {
						time.AfterFunc(timeout-ms, cancel)
					}
					if _, err := hosts[0].Mesh.Call(ctx, "wait", nil, r.options...); err == nil {
						t.Error("the call has succeeded")
					}
					check.Equal(t, "the handler's error", <-seen, r.want)
				})
			})
		}
	}
}

// waysToWait lists the ways in which a handler can find out that its context has ended.
var waysToWait = map[string]func(context.Context) error{
	"Done": func(ctx context.Context) error {
		<-ctx.Done()
		return ctx.Err()
	},
	"polling": func(ctx context.Context) error {
		for ctx.Err() == nil {
			time.Sleep(ms)
		}
		return ctx.Err()
	},
	"derived": func(ctx context.Context) error {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		<-ctx.Done()
		return ctx.Err()
	},
}

// An errgroup cancels its other calls with the error of the first one that fails. They have not timed out,
// so their instances must not be avoided.
func TestACallThatIsCanceledByAnotherTimeoutIsNotLate(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts := meshtest.AddLinked(lan, zyretest.Link{Delay: ms}, "ann", "bob")
		ctx, cancel := context.WithCancelCause(meshtest.Context(t))
		defer cancel(nil)
		ctx, stop := context.WithTimeout(ctx, time.Hour)
		defer stop()
		seen := make(chan error, 1)
		check.Must(hosts[1].Mesh.Serve("wait", func(ctx context.Context, _ *service.Request) ([]byte, error) {
			cancel(context.DeadlineExceeded)
			seen <- waysToWait["Done"](ctx)
			return nil, nil
		}))
		if _, err := hosts[0].Mesh.Call(ctx, "wait", nil); err == nil {
			t.Error("the call has succeeded")
		}
		check.Equal(t, "the handler's error", <-seen, context.Canceled)
	})
}
