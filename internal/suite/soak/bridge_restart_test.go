//go:build long

package soak

import (
	"context"
	"errors"
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/bridge"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// onlyBridge returns the program of a site's only bridge, whose node starts in groups.
func onlyBridge(t *testing.T, site string, port int, groups []string, stop func(*bridge.Bridge, *zyre.Node) error) zyretest.Program {
	return func(ctx context.Context, _ string) error {
		node := check.Must(zyre.Start(ctx, zyre.Config{BeaconPort: port, Groups: groups}))
		dialer := nats.SetCustomDialer(&natsDialer{network: node.Network(), connections: new(atomic.Int32)})
		cfg := bridge.Config{URL: "nats://" + natsAddress, Site: site, Groups: []string{talkGroup}, Options: []nats.Option{dialer}}
		b, err := bridge.Connect(ctx, node, cfg)
		for err != nil { // The dialer connects in the background.
			time.Sleep(100 * time.Millisecond)
			b, err = bridge.Connect(ctx, node, cfg)
		}
		<-ctx.Done()
		if err := stop(b, node); err != nil && site == "a" {
			t.Errorf("stopping the bridge: %v", err)
		}
		return nil
	}
}

func TestARestartingBridgeForwardsWhatItHasAcknowledged(t *testing.T) {
	forever := context.Background()
	closeBoth := func(b *bridge.Bridge, node *zyre.Node) error {
		return errors.Join(b.Close(forever), node.Close(forever))
	}
	shutDown := func(_ *bridge.Bridge, node *zyre.Node) error { return node.Shutdown(forever) }
	simulate(t, "bridgeClose", func(t *testing.T, lan *zyretest.LAN, _ uint64) {
		restartOnlyBridge(t, lan, onlyBridge(t, "a", 6001, nil, closeBoth), onlyBridge(t, "b", 6002, nil, closeBoth))
	})
	simulate(t, "bridgeShutdown", func(t *testing.T, lan *zyretest.LAN, _ uint64) {
		restartOnlyBridge(t, lan, onlyBridge(t, "a", 6001, []string{talkGroup}, shutDown), onlyBridge(t, "b", 6002, nil, shutDown))
	})
}

func restartOnlyBridge(t *testing.T, lan *zyretest.LAN, nearBridge, farBridge zyretest.Program) {
	runtime.GC() // see playSites
	runtime.GC()
	hub := lan.Host("hub", natsHub)
	var delivered []string
	listener := lan.Host("listener", func(ctx context.Context, _ string) error {
		node := check.Must(zyre.Start(ctx, zyre.Config{BeaconPort: 6002, Groups: []string{talkGroup}}))
		for ev := range node.Events(ctx) {
			if _, hasCrossed := bridge.Origin(ev); hasCrossed {
				delivered = append(delivered, string(ev.Frames[0]))
			}
		}
		return node.Close(ctx)
	})
	lan.Host("far", farBridge)
	time.Sleep(10 * time.Second)
	var confirmed meshtest.Confirmed
	sender := lan.Host("sender", func(ctx context.Context, _ string) error {
		node := check.Must(zyre.Start(ctx, zyre.Config{BeaconPort: 6001, Discard: true}))
		defer node.Close(ctx)
		confirmed.Shout(ctx, node, talkGroup, 30*time.Millisecond)
		return nil
	})
	near := lan.Host("near", nearBridge)
	setLinks(lan, []*zyretest.Host{near, sender}, zyretest.Link{Delay: 20 * time.Millisecond})
	setLinks(lan, []*zyretest.Host{near, hub}, zyretest.Link{Delay: 100 * time.Millisecond})
	for _, life := range []time.Duration{6000, 2500, 6030, 6060} { // The second one never becomes active before it is stopped.
		time.Sleep(life * time.Millisecond)
		near.Stop()
		near.Start()
	}
	time.Sleep(6 * time.Second)
	near.Stop()
	time.Sleep(5 * time.Second)
	listener.Stop()
	if confirmed.Count() < 1000 {
		t.Errorf("only %d shouts were acknowledged", confirmed.Count())
	}
	if missing := confirmed.Missing(delivered); len(missing) > 0 {
		t.Errorf("%d of %d acknowledged shouts are missing, starting with %s", len(missing), confirmed.Count(), missing[0])
	}
}
