//go:build long

package soak

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/chat"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/virtual"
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
