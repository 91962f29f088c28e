package zyre_test

import (
	"testing"
	"time"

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
