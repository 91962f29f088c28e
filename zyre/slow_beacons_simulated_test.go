package zyre_test

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/zyretest/memnet"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// withSlowBeacons runs a test with a gateway and a leaf that have been idle for a while.
func withSlowBeacons(t *testing.T, test func(t *testing.T, lan *zyretest.LAN, gateway, device *station)) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		cfg := zyre.Config{LowPower: true, Interval: 30 * time.Second}
		gateway := addStation(lan, "gateway", cfg)
		cfg.Leaf = true
		device := addStation(lan, "device", cfg)
		time.Sleep(127 * time.Second)
		test(t, lan, gateway, device)
	})
}

func (s *station) wantWithin(t *testing.T, limit time.Duration, kind zyre.EventKind, count int) {
	t.Helper()
	if took := s.timeUntil(kind, count); took > limit {
		t.Errorf("%s: event %d of kind %v took %v, want at most %v", s.host, count, kind, took, limit)
	}
}

func TestSlowBeaconsDoNotDelayARebootedHost(t *testing.T) {
	for _, linkDelay := range []time.Duration{0, time.Second, 40 * time.Second} {
		for _, isGateway := range []bool{false, true} {
			withSlowBeacons(t, func(t *testing.T, lan *zyretest.LAN, other, rebooted *station) {
				if isGateway {
					other, rebooted = rebooted, other
				}
				rebooted.host.PowerOff()
				lan.Partition(rebooted.host)
				rebooted.host.Start()
				time.Sleep(linkDelay)
				lan.Heal()
				other.wantWithin(t, 2100*time.Millisecond, zyre.Enter, 2)
				other.wantWithin(t, 3*time.Second, zyre.Exit, 1)
			})
		}
	}
}

func TestSlowBeaconsDoNotDelayCommands(t *testing.T) {
	withSlowBeacons(t, func(t *testing.T, lan *zyretest.LAN, _, device *station) {
		addStation(lan, "leaf", zyre.Config{Leaf: true}).wantWithin(t, 700*time.Millisecond, zyre.Enter, 1)
		time.Sleep(5 * time.Second)
		before := device.Stats().Beacons
		time.Sleep(time.Minute)
		if got := device.Stats().Beacons - before; got != 2 {
			t.Errorf("got %d beacons in the minute after a leaf has connected, want 2", got)
		}
		addStation(lan, "laptop", zyre.Config{}).wantWithin(t, 100*time.Millisecond, zyre.Enter, 3)
		device.want(t, zyre.Evasive, 0)
	})
}

func TestALeafSearchesForAGatewayThatHasExpired(t *testing.T) {
	withSlowBeacons(t, func(t *testing.T, lan *zyretest.LAN, gateway, device *station) {
		lan.Partition(device.host)
		gateway.wantWithin(t, 92*time.Second, zyre.Exit, 1)
		device.wantWithin(t, 2*time.Second, zyre.Exit, 1)
		time.Sleep(5 * time.Second)
		lan.Heal()
		device.wantWithin(t, 2100*time.Millisecond, zyre.Enter, 2)
	})
}

func TestSlowBeaconsOnASlowLink(t *testing.T) {
	withSlowBeacons(t, func(t *testing.T, lan *zyretest.LAN, gateway, device *station) {
		slow := zyretest.Link{Delay: 500 * time.Millisecond, Rate: 64_000 / 8}
		lan.SetLink(gateway.host, device.host, slow)
		lan.SetLink(device.host, gateway.host, slow)
		time.Sleep(10 * time.Minute)
		gateway.want(t, zyre.Exit, 0)
		device.want(t, zyre.Exit, 0)

		device.host.PowerOff()
		device.host.Start()
		gateway.wantWithin(t, 6600*time.Millisecond, zyre.Enter, 2) // the worst case with frequent beacons
	})
}

// discoverGateways starts a leaf beside two idle gateways, and returns how long WaitDiscovery takes, and how
// many of them it misses.
func discoverGateways(t *testing.T, seed uint64, interval time.Duration, loss float64) (took time.Duration, missed int) {
	zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
		cfg := zyre.Config{LowPower: true, Interval: interval}
		first := addStation(lan, "gw1", cfg)
		addStation(lan, "gw2", cfg)
		time.Sleep(70*time.Second + time.Duration(seed)*137*time.Millisecond)
		first.Network().(*virtual.Process).Network.(*memnet.Process).Host().Net().SetLoss(memnet.Loss{Datagrams: loss})
		cfg.Leaf = true
		began := time.Now()
		leaf := addStation(lan, "leaf", cfg)
		check.NoError(t, leaf.WaitDiscovery(t.Context()))
		took = time.Since(began)
		missed = 2 - len(leaf.Peers())
	})
	return took, missed
}

func TestSlowBeaconsDoNotDelayWaitDiscovery(t *testing.T) {
	if took, missed := discoverGateways(t, 1, 30*time.Second, 0); took > 2900*time.Millisecond || missed > 0 {
		t.Errorf("it took %v, and missed %d gateways", took, missed)
	}
}

func TestSlowBeaconsHideNoMoreGatewaysUnderLoss(t *testing.T) {
	long.Only(t)
	var usual, slow int
	for seed := range uint64(500) {
		_, missed := discoverGateways(t, seed, 0, 0.2)
		usual += missed
		_, missed = discoverGateways(t, seed, 30*time.Second, 0.2)
		slow += missed
	}
	t.Logf("of 1000 gateways, leaves missed %d with the default interval, and %d with slow beacons", usual, slow)
	if slow > usual {
		t.Fail()
	}
}

func TestAStaticGatewayEndsTheWaitForSlowBeacons(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		addStation(lan, "gateway", zyre.Config{BeaconPort: -1, Listen: ":5000"})
		began := time.Now()
		leaf := addStation(lan, "leaf", zyre.Config{Leaf: true, Interval: 30 * time.Second, Peers: []string{"tcp://gateway:5000"}})
		check.NoError(t, leaf.WaitDiscovery(t.Context()))
		if took := time.Since(began); took > 2900*time.Millisecond {
			t.Errorf("it took %v", took)
		}
	})
}
