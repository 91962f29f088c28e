package lookup

import (
	"fmt"
	"io"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAShortWaitFindsAllLeaves(t *testing.T) {
	const wait = 20 * time.Millisecond
	for count, longest := range map[int]time.Duration{3: 200 * time.Millisecond, 80: 2 * time.Second} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			meshtest.AddHost(lan, "gateway")
			for i := range count {
				meshtest.AddHostWith(lan, fmt.Sprint("leaf", i), zyre.Config{Leaf: true})
			}
			time.Sleep(5 * time.Second)
			began := time.Now()
			node := meshtest.AddHost(lan, "laptop").Mesh.Node()
			time.Sleep(wait)
			awaitAll(t, node, wait)
			if got := len(node.Peers()); got != count+1 || time.Since(began) > longest {
				t.Errorf("with %d leaves: %d peers after %v", count, got, time.Since(began))
			}
		})
	}
}

func TestTheWaitForLeavesGrowsWithTheRoundTrip(t *testing.T) {
	const leafDelay = 600 * time.Millisecond
	for _, gatewayDelay := range []time.Duration{0, 500 * time.Millisecond} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			cfg := zyre.Config{Security: &zyre.Security{Allow: zyre.AllowAny}}
			gateway := meshtest.AddHostWith(lan, "gateway", cfg)
			laptop := meshtest.AddHostWith(lan, "laptop", cfg)
			cfg.Leaf = true
			leaf := meshtest.AddHostWith(lan, "leaf", cfg)
			laptop.Stop()
			for other, delay := range map[*zyretest.Host]time.Duration{gateway.Host: gatewayDelay, leaf.Host: leafDelay} {
				lan.SetLink(laptop.Host, other, zyretest.Link{Delay: delay})
				lan.SetLink(other, laptop.Host, zyretest.Link{Delay: delay})
			}
			time.Sleep(time.Minute)
			laptop.Start()
			time.Sleep(time.Millisecond)
			node := laptop.Mesh.Node()
			awaitAll(t, node, time.Second)
			if len(node.PeersByName("leaf")) == 0 {
				t.Errorf("with a delay of %v to the gateway, the wait has ended without the leaf", gatewayDelay)
			}
		})
	}
}

func TestTheWaitForAMissingLeafIsLimited(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		meshtest.AddHost(lan, "gateway")
		leaf := meshtest.AddHostWith(lan, "leaf", zyre.Config{Leaf: true})
		time.Sleep(5 * time.Second)
		lan.Partition(leaf.Host)
		began := time.Now()
		node := meshtest.AddHost(lan, "laptop").Mesh.Node()
		time.Sleep(time.Second)
		for range 3 { // the steps of a command share the limit
			AwaitListed(t.Context(), node, io.Discard, time.Second, nil)
		}
		if waited := time.Since(began); waited < 10*time.Second || waited > 11*time.Second {
			t.Errorf("the wait has lasted %v", waited)
		}
	})
}

// The simulator has no ARP, so a longer round trip stands in for it: the dial takes just over 5 s.
func TestTheFirstDialOverASatelliteLinkIsAwaited(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		cfg := zyre.Config{Security: &zyre.Security{Allow: zyre.AllowAny}}
		gateway := meshtest.AddHostWith(lan, "gateway", cfg)
		laptop := meshtest.AddHostWith(lan, "laptop", cfg)
		laptop.Stop()
		link := zyretest.Link{Delay: 750 * time.Millisecond}
		lan.SetLink(laptop.Host, gateway.Host, link)
		lan.SetLink(gateway.Host, laptop.Host, link)
		time.Sleep(time.Minute)
		laptop.Start()
		time.Sleep(time.Millisecond)
		node := laptop.Mesh.Node()
		isFound := func() bool { return len(node.Peers()) > 0 }
		w := Wait{Node: node, Time: 2 * time.Second, Scope: waitrule.One, IsHere: isFound}
		if err := w.Run(t.Context()); err != nil || !isFound() {
			t.Errorf("the wait has ended without the gateway: %v", err)
		}
	})
}

func TestARelayIsAdvisedOnlyIfNoLeafHearsBeacons(t *testing.T) {
	for _, c := range []struct {
		isRelay, wantsAdvice bool
		cutOff               int
	}{{false, true, 2}, {false, false, 1}, {true, false, 2}} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			meshtest.AddHostWith(lan, "gateway", zyre.Config{Relay: c.isRelay})
			var hosts []*zyretest.Host
			for i := range 2 {
				hosts = append(hosts, meshtest.AddHostWith(lan, fmt.Sprint("leaf", i), zyre.Config{Leaf: true}).Host)
			}
			time.Sleep(5 * time.Second)
			lan.Partition(hosts[:c.cutOff]...)
			var logged strings.Builder
			laptop := meshtest.AddHostWith(lan, "laptop", zyre.Config{Logger: slog.New(slog.NewTextHandler(&logged, nil))})
			time.Sleep(time.Second)
			AwaitConnections(t.Context(), laptop.Mesh.Node(), time.Second, false)
			laptop.Stop()
			if text := logged.String(); !strings.Contains(text, "some leaves") || strings.Contains(text, "with --relay") != c.wantsAdvice {
				t.Errorf("%+v: %s", c, text)
			}
		})
	}
}

func TestALeafListensForAWholeBeaconInterval(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		for i := range 8 {
			meshtest.AddHostWith(lan, fmt.Sprint("gateway", i), zyre.Config{LowPower: true})
		}
		time.Sleep(10 * time.Minute) // their beacons drift apart
		node := meshtest.AddHostWith(lan, "command", zyre.Config{Leaf: true}).Mesh.Node()
		awaitAll(t, node, time.Millisecond)
		if got := len(node.Peers()); got != 8 {
			t.Errorf("the leaf has found %d gateways", got)
		}
		_, err := FindNode(node, node.Peers(), "sensor")
		for _, text := range []string{fmt.Sprint(err), NoServer(node, "led")} {
			if !strings.Contains(text, "two leaves never connect") {
				t.Errorf("no explanation: %s", text)
			}
		}
	})
}

func TestAWaitWithoutARecipientOutlastsItsTimeForAnAnnouncedLeaf(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		meshtest.AddHostWith(lan, "gateway", zyre.Config{Discard: true})
		leaf := meshtest.AddHostWith(lan, "leaf", zyre.Config{Leaf: true, Discard: true, Groups: []string{"G"}})
		time.Sleep(5 * time.Second)
		lan.Partition(leaf.Host)
		defer time.AfterFunc(1500*time.Millisecond, lan.Heal).Stop()
		node := meshtest.AddHostWith(lan, "laptop", zyre.Config{Discard: true}).Mesh.Node()
		isHere := func() bool { return len(node.PeersByGroup("G")) > 0 }
		w := Wait{Node: node, Time: 100 * time.Millisecond, Scope: waitrule.One, IsHere: isHere}
		if err := w.Run(t.Context()); err != nil || !isHere() {
			t.Errorf("the wait has ended without the leaf: %v", err)
		}
	})
}
