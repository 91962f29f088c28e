package bridge_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/zyremesh/go-zyre/bridge"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func endedContext() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}

// Forty calls are running when a bridge is closed. All get their answers.
func TestCloseLosesNoAnswer(t *testing.T) {
	t.Parallel()
	for _, closed := range []string{"exporter", "importer"} {
		t.Run(closed, func(t *testing.T) {
			t.Parallel()
			const calls, size = 40, 600_000
			var begun atomic.Int32
			release := make(chan struct{})
			exporter, importer := startOffices(t, startServer(t, 0), func(_ context.Context, r *service.Request) ([]byte, error) {
				if len(r.Body) > 0 {
					return nil, nil
				}
				begun.Add(1)
				<-release
				return make([]byte, size), nil
			})
			ctx := meshtest.Context(t)
			var all sync.WaitGroup
			for range calls {
				all.Go(func() {
					if answer, err := importer.Call(ctx, "print", nil); len(answer) != size {
						t.Errorf("got %d bytes, %v", len(answer), err)
					}
				})
			}
			zyretest.Wait(t, func() bool { return begun.Load() == calls }, "the calls do not begin")
			o := map[string]*office{"exporter": exporter, "importer": importer}[closed]
			all.Go(func() {
				if err := errors.Join(o.bridge.Close(ctx), o.node.Close(ctx)); err != nil {
					t.Error(err)
				}
			})
			zyretest.Wait(t, func() bool {
				_, err := importer.Call(ctx, "print", []byte("new"), service.NoWait())
				return errors.Is(err, service.ErrBusy) || errors.Is(err, service.ErrNoInstance)
			}, "a closing bridge takes new calls")
			close(release)
			all.Wait()
		})
	}
}

// closer is a log handler that closes a bridge.
type closer struct {
	slog.Handler
	bridge   atomic.Pointer[bridge.Bridge]
	returned atomic.Bool
}

func (c *closer) Enabled(context.Context, slog.Level) bool { return true }

func (c *closer) Handle(ctx context.Context, _ slog.Record) error {
	if br := c.bridge.Load(); br != nil {
		_ = br.Close(ctx)
		c.returned.Store(true)
	}
	return nil
}

func TestCloseIsSafeAtAnyMoment(t *testing.T) {
	t.Parallel()
	hub := startServer(t, 0)
	node := zyretest.Start(t, zyre.Config{})
	log := &closer{Handler: slog.DiscardHandler}
	cfg := bridge.Config{URL: hub.ClientURL(), Site: "a", Groups: []string{"CHAT"}, Export: []string{"print"}, Import: []string{"scan"}, Logger: slog.New(log)}
	ctx := meshtest.Context(t)

	// Each bridge needs the node's services, so the one before it must have freed them.
	for _, closing := range []context.Context{ctx, endedContext(), ctx} {
		br := check.Must(bridge.Connect(ctx, node, cfg))
		var all sync.WaitGroup
		for range 4 {
			all.Go(func() {
				if err := br.Close(closing); err != nil && !errors.Is(err, closing.Err()) {
					t.Error(err)
				}
			})
		}
		all.Wait()
		if err := br.Close(ctx); err != nil || br.Acting() {
			t.Errorf("after Close: %v, and acting is %v", err, br.Acting())
		}
	}

	log.bridge.Store(check.Must(bridge.Connect(ctx, node, cfg)))
	hub.Shutdown()
	zyretest.Wait(t, log.returned.Load, "Close does not return in a log handler")
}

func TestCloseAfterItsNode(t *testing.T) {
	t.Parallel()
	exporter, importer := startOffices(t, startServer(t, 0), says("done"))
	ctx := meshtest.Context(t)
	if err := exporter.node.Close(ctx); err != nil {
		t.Fatal(err)
	}
	if _, err := importer.Call(ctx, "print", nil, service.NoWait()); !errors.Is(err, service.ErrBusy) && !errors.Is(err, service.ErrNoInstance) {
		t.Errorf("got %v, want a refusal", err)
	}
	if err := exporter.bridge.Close(ctx); err != nil {
		t.Error(err)
	}
}

func TestConnectCleansUpAfterAnError(t *testing.T) {
	t.Parallel()
	cfg := bridge.Config{URL: startServer(t, 0).ClientURL(), Site: "a", Import: []string{"print"}}
	node := zyretest.Start(t, zyre.Config{})
	if _, err := bridge.Connect(endedContext(), node, cfg); !errors.Is(err, context.Canceled) {
		t.Errorf("with an ended context: got %v", err)
	}
	check.Must(0, check.Must(bridge.Connect(t.Context(), node, cfg)).Close(t.Context()))
	check.Must(0, node.Close(t.Context()))
	if _, err := bridge.Connect(t.Context(), node, cfg); !errors.Is(err, zyre.ErrClosed) {
		t.Errorf("with a closed node: got %v", err)
	}
	cfg.Groups = []string{"CHAT"}
	deaf := zyretest.Start(t, zyre.Config{Discard: true})
	if _, err := bridge.Connect(t.Context(), deaf, cfg); err == nil || !strings.Contains(err.Error(), "Discard") {
		t.Errorf("with Config.Discard: got %v", err)
	}
	meshtest.Attach(t, deaf)
}

func TestCloseForwardsTheShoutsThatItsNodeHasReceived(t *testing.T) {
	t.Parallel()
	shouts := long.Pick(1000, 5000)
	ctx := meshtest.Context(t)
	hub := startServer(t, 0)
	nc := connectNATS(t, hub.ClientURL())
	forwarded := check.Must(nc.SubscribeSync("zyre.*.shout.>"))
	member := zyretest.Start(t, zyre.Config{Discard: true})
	node := zyretest.Start(t, zyre.Config{}, member)
	var received atomic.Int32
	node.Observe(zyre.Observer{Message: func(m zyre.Message) {
		if m.Group == "CHAT" {
			received.Add(1)
		}
	}})
	br := check.Must(bridge.Connect(ctx, node, bridge.Config{URL: hub.ClientURL(), Site: "a", Groups: []string{"CHAT"}}))
	zyretest.Wait(t, br.Acting, "the bridge does not act")
	for i := range shouts {
		check.Must(0, member.Shout(ctx, "CHAT", fmt.Appendf(nil, "%2000d", i)))
	}
	zyretest.Wait(t, func() bool { return int(received.Load()) == shouts }, "the shouts do not arrive")
	check.Must(0, errors.Join(br.Close(ctx), nc.Flush()))
	if n, _, err := forwarded.Pending(); n < shouts {
		t.Errorf("Close succeeded, but the server has %d of %d shouts: %v", n, shouts, err)
	}
}

func TestCloseReportsShoutsThatHaveNotReachedTheServer(t *testing.T) {
	t.Parallel()
	ctx := meshtest.Context(t)
	hub := startServer(t, 0)
	member := zyretest.Start(t, zyre.Config{Discard: true})
	node := zyretest.Start(t, zyre.Config{}, member)
	var received atomic.Bool
	node.Observe(zyre.Observer{Message: func(m zyre.Message) { received.CompareAndSwap(false, m.Group == "CHAT") }})
	br := check.Must(bridge.Connect(ctx, node, bridge.Config{URL: hub.ClientURL(), Site: "a", Groups: []string{"CHAT"}}))
	zyretest.Wait(t, br.Acting, "the bridge does not act")
	hub.Shutdown()
	hub.WaitForShutdown()
	check.Must(0, member.Shout(ctx, "CHAT", []byte("too late")))
	zyretest.Wait(t, received.Load, "the shout does not arrive")
	if err := br.Close(ctx); !errors.Is(err, zyre.ErrUnconfirmed) {
		t.Errorf("got %v, want ErrUnconfirmed", err)
	}
}
