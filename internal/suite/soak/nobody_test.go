//go:build long

package soak

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/chat"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A search starts a node, looks for a peer that it will not find, and shuts down.
type search func(ctx context.Context, cfg zyre.Config)

func searchOfNode(look func(context.Context, *zyre.Node)) search {
	return func(ctx context.Context, cfg zyre.Config) {
		node := check.Must(zyre.Start(ctx, cfg))
		look(ctx, node)
		node.Shutdown(ctx)
	}
}

func searchOfChat(timeout time.Duration) search {
	return func(ctx context.Context, cfg zyre.Config) {
		c := check.Must(chat.Start(ctx, cfg, chat.Options{}))
		check.Must(check.Must(c.Join("room")).Say(ctx, "hello"))
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		c.Shutdown(ctx)
	}
}

func TestEachLayerWaitsForPeersAndReportsWhatIsUnknown(t *testing.T) {
	openMap := func(ctx context.Context, node *zyre.Node) {
		check.Must(shared.Open(ctx, check.Must(service.Of(node)), "m", shared.Options{}))
	}
	logLine := func(_ context.Context, node *zyre.Node) {
		slog.New(zrelog.Attach(node, zrelog.Options{}).Handler(nil)).Error("last line")
	}
	dial := func(ctx context.Context, node *zyre.Node) {
		_, err := node.Dial(ctx, "tcp", "other:80")
		node.Logger().Error("cannot dial", "error", err)
	}
	for name, c := range map[string]struct {
		search
		alone, silentHub, unreachable int // seconds
	}{
		"chat":                 {searchOfChat(time.Hour), 3, 3, 12},
		"chat with a deadline": {searchOfChat(10 * time.Second), 3, 3, 5},
		"map":                  {searchOfNode(openMap), 2, 13, 12},
		"log":                  {searchOfNode(logLine), 1, 8, 11},
		"stream":               {searchOfNode(dial), 5, 15, 15},
	} {
		const other = "tcp://10.0.0.1:5000"
		t.Run(name, func(t *testing.T) {
			c.expect(t, zyre.Config{BeaconPort: -1}, c.alone, false)
			c.expect(t, zyre.Config{BeaconPort: -1, GossipConnect: []string{other}}, c.silentHub, true)
			c.expect(t, zyre.Config{NoReverse: true}, c.unreachable, true)
		})
	}
}

func TestADeadlineShortensTheWaitForAConnectingNode(t *testing.T) {
	const ms = time.Millisecond
	operations := map[string]func(context.Context, *zyre.Node) error{
		"map": func(ctx context.Context, node *zyre.Node) error {
			_, err := shared.Open(ctx, check.Must(service.Of(node)), "m", shared.Options{})
			return err
		},
		"log": func(ctx context.Context, node *zyre.Node) error {
			slog.New(zrelog.Attach(node, zrelog.Options{}).Handler(nil)).Error("last line")
			return node.Shutdown(ctx)
		},
		"roster": func(ctx context.Context, node *zyre.Node) error { return node.Publish(ctx, "forbidden", nil) },
	}
	for _, c := range []struct {
		operation     string
		timeout, took time.Duration
		err           error
	}{
		{"map", 7000 * ms, 7000 * ms, context.DeadlineExceeded},
		{"map", 8100 * ms, 8000 * ms, nil},
		{"map", 10000 * ms, 9500 * ms, nil},
		{"map", 12000 * ms, 11500 * ms, nil},
		{"map", 13000 * ms, 12000 * ms, nil},
		{"log", 8100 * ms, 8000 * ms, nil},
		{"log", 10000 * ms, 9500 * ms, nil},
		{"log", 12000 * ms, 11000 * ms, nil},
		{"roster", 9000 * ms, 9000 * ms, access.ErrDenied},
		{"roster", 10100 * ms, 10000 * ms, access.ErrDenied},
		{"roster", 12000 * ms, 11500 * ms, access.ErrDenied},
		{"roster", 13000 * ms, 12000 * ms, access.ErrDenied},
	} {
		t.Run(fmt.Sprint(c.operation, "/", c.timeout), func(t *testing.T) {
			var own, other zyre.Config
			if c.operation == "roster" {
				mesh := meshtest.NewRoster(t, "other * *\n", "own", "other")
				own = mesh.Config("own")
				other = mesh.Config("other")
			}
			var log hosttest.Buffer
			own.Logger = slog.New(slog.NewTextHandler(&log, nil))
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				silent := meshtest.AddHostWith(lan, "other", other)
				time.Sleep(2100 * ms)
				host := meshtest.AddHostWith(lan, "own", own)
				lan.Cut(host.Host, silent.Host)
				began := time.Now()
				ctx, cancel := context.WithTimeout(t.Context(), c.timeout)
				defer cancel()
				if err := operations[c.operation](ctx, host.Mesh.Node()); !errors.Is(err, c.err) {
					t.Errorf("got %v, want %v", err, c.err)
				}
				check.Equal(t, "wait", time.Since(began).Round(100*ms), c.took)
				time.Sleep(ms) // for the node's log
				check.Equal(t, "reported", strings.Contains(log.String(), "still connecting"), c.took < c.timeout)
			})
		})
	}
}

// expect runs the search beside a node that sends beacons, and accepts no connections.
func (s search) expect(t *testing.T, cfg zyre.Config, seconds int, isUnknown bool) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		other := meshtest.AddHostWith(lan, "other", zyre.Config{NoReverse: true})
		simulatedProcess(virtual.Owner(other.Dir)).Host().BlockIncoming(true)
		var log hosttest.Buffer
		cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
		took := make(chan time.Duration, 1)
		lan.Host("searcher", func(ctx context.Context, _ string) error {
			began := time.Now()
			s(ctx, cfg)
			took <- time.Since(began)
			return nil
		})
		check.Equal(t, "wait", (<-took).Round(time.Second), time.Duration(seconds)*time.Second)
		check.Equal(t, "reported", strings.Contains(log.String(), "still connecting"), isUnknown)
	})
}
