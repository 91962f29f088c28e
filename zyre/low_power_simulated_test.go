package zyre_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// mixedMesh starts two nodes with LowPower and then two without, and lets them connect.
func mixedMesh(lan *zyretest.LAN, cfg zyre.Config) []*station {
	var all []*station
	for i := range 4 {
		cfg.LowPower = i < 2
		all = append(all, addStation(lan, fmt.Sprint("node", i), cfg))
	}
	time.Sleep(3 * time.Second)
	return all
}

// timeUntil returns how long it takes until s has count events of a kind.
func (s *station) timeUntil(kind zyre.EventKind, count int) time.Duration {
	begin := time.Now()
	for len(s.got(kind)) < count && time.Since(begin) < 2*time.Minute {
		time.Sleep(50 * time.Millisecond)
	}
	return time.Since(begin)
}

func TestLowPowerSuspectsNoHealthyNode(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		all := mixedMesh(lan, zyre.Config{})
		time.Sleep(5 * time.Minute)
		for _, s := range all {
			s.want(t, zyre.Enter, 3)
			s.want(t, zyre.Evasive, 0)
		}
		for _, from := range all {
			for _, to := range all {
				if from != to {
					lan.SetLink(from.host, to.host, zyretest.Link{Delay: 5 * time.Millisecond, Loss: 0.1})
				}
			}
		}
		time.Sleep(10 * time.Minute)
		for _, s := range all {
			s.want(t, zyre.Exit, 0)
		}
	})
}

func TestLowPowerNoticesChanges(t *testing.T) {
	zyretest.Simulate(t, 2, func(t *testing.T, lan *zyretest.LAN) {
		all := mixedMesh(lan, zyre.Config{})
		within := func(most time.Duration, kind zyre.EventKind, count int) {
			t.Helper()
			if took := all[0].timeUntil(kind, count); took > most {
				t.Errorf("event %d of kind %v took %v, want at most %v", count, kind, took, most)
			}
		}
		time.Sleep(time.Minute)
		late := addStation(lan, "late", zyre.Config{LowPower: true})
		within(100*time.Millisecond, zyre.Enter, 4)
		time.Sleep(time.Minute)
		late.host.Stop()
		within(100*time.Millisecond, zyre.Exit, 1)
		all[1].host.PowerOff()
		within(8*time.Second, zyre.Evasive, 1)
		within(time.Minute, zyre.Exit, 2)
	})
}

func TestLowPowerWithGossip(t *testing.T) {
	zyretest.Simulate(t, 3, func(t *testing.T, lan *zyretest.LAN) {
		hub := addStation(lan, "hub", zyre.Config{BeaconPort: -1, GossipBind: []string{"tcp://*:5670"}})
		time.Sleep(time.Second)
		all := mixedMesh(lan, zyre.Config{BeaconPort: -1, GossipConnect: hub.GossipEndpoints()[:1]})
		time.Sleep(5 * time.Minute)
		for _, s := range all {
			s.want(t, zyre.Enter, 4)
			s.want(t, zyre.Evasive, 0)
		}
		all[1].host.PowerOff()
		if took := all[0].timeUntil(zyre.Evasive, 1); took > 32*time.Second {
			t.Errorf("EVASIVE took %v, want at most 32s", took)
		}
	})
}

func TestLowPowerSendsLess(t *testing.T) {
	zyretest.Simulate(t, 4, func(t *testing.T, lan *zyretest.LAN) {
		ann := addStation(lan, "ann", zyre.Config{LowPower: true})
		addStation(lan, "bob", zyre.Config{LowPower: true})
		time.Sleep(time.Minute)
		before := ann.Stats()
		time.Sleep(5 * time.Minute)
		after := ann.Stats()
		if beacons, sent := after.Beacons-before.Beacons, after.Sent-before.Sent; beacons > 165 || sent > 11 {
			t.Errorf("in five minutes, ann has heard %d beacons and sent %d messages, want about 155 and 10", beacons, sent)
		}
	})
}
