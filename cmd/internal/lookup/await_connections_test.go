package lookup

import (
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestWhichPeersAreWorthWaitingFor(t *testing.T) {
	const timeout = 4 * time.Second
	dial := func(d time.Duration, failure string) zyre.DialReport {
		return zyre.DialReport{Dialling: d, Error: failure}
	}
	peer := func(uptime time.Duration, p zyre.PeerReport) zyre.Report {
		return zyre.Report{Uptime: uptime, Peers: []zyre.PeerReport{p}}
	}
	heard := func(p zyre.PeerReport) zyre.Report {
		p.Heard = slices.Grow(p.Heard, 1)[:1]
		return peer(time.Hour, p)
	}
	static := func(uptime time.Duration, s zyre.StaticReport) zyre.Report {
		return zyre.Report{Uptime: uptime, Static: []zyre.StaticReport{s}}
	}
	hub := func(uptime time.Duration, h zyre.HubReport) zyre.Report {
		return zyre.Report{Uptime: uptime, Hubs: []zyre.HubReport{h}}
	}
	answeredHub := hub(0, zyre.HubReport{})
	answeredHub.Peers = []zyre.PeerReport{{Path: "direct"}}
	for name, c := range map[string]struct {
		report zyre.Report
		want   bool
	}{
		"nobody":                 {zyre.Report{}, false},
		"only heard":             {heard(zyre.PeerReport{State: "WAITING"}), false},
		"reached":                {heard(zyre.PeerReport{State: "WAITING", Reached: true}), true},
		"reaches us":             {heard(zyre.PeerReport{State: "WAITING", ReachesUs: true}), true},
		"dialing":                {heard(zyre.PeerReport{DialReport: dial(timeout-1, "")}), true},
		"dialing too long":       {heard(zyre.PeerReport{DialReport: dial(timeout, "")}), false},
		"dial failed":            {heard(zyre.PeerReport{DialReport: dial(1, "refused")}), false},
		"probing a better path":  {heard(zyre.PeerReport{Path: "relay", DialReport: dial(1, "")}), false},
		"hinted by a relay":      {heard(zyre.PeerReport{Hinted: []string{"a"}, DialReport: dial(detourTime-1, "refused")}), true},
		"hinted long ago":        {heard(zyre.PeerReport{Hinted: []string{"a"}, DialReport: dial(detourTime, "refused")}), false},
		"introduced":             {peer(time.Hour, zyre.PeerReport{DialReport: dial(1, "no address")}), true},
		"introduced, not dialed": {peer(time.Hour, zyre.PeerReport{}), false},
		"one way, early":         {peer(detourTime-1, zyre.PeerReport{ReachesUs: true}), true},
		"one way, late":          {peer(detourTime, zyre.PeerReport{Reached: true}), false},
		"one way, dialing":       {heard(zyre.PeerReport{Reached: true, DialReport: dial(1, "refused")}), true},
		"one way, refused":       {peer(0, zyre.PeerReport{ReachesUs: true, State: "REFUSED"}), false},
		"one way, far":           {peer(detourTime+15*time.Second-1, zyre.PeerReport{Reached: true, RTT: time.Second}), true},
		"one way, far and late":  {peer(detourTime+15*time.Second, zyre.PeerReport{Reached: true, RTT: time.Second}), false},
		"static, greeted":        {static(2*timeout-1, zyre.StaticReport{Greeted: true}), true},
		"static, silent":         {static(2*timeout, zyre.StaticReport{Greeted: true}), false},
		"static, dialing":        {static(time.Hour, zyre.StaticReport{DialReport: dial(1, "")}), true},
		"static, idle":           {static(0, zyre.StaticReport{}), false},
		"hub":                    {hub(timeout-1, zyre.HubReport{}), true},
		"hub without peers":      {hub(timeout, zyre.HubReport{}), false},
		"own hub":                {hub(0, zyre.HubReport{Own: true}), false},
		"failed hub":             {hub(0, zyre.HubReport{Error: "refused"}), false},
		"hub has answered":       {answeredHub, false},
	} {
		if got := isConnecting(&c.report, timeout); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestLongestTripIgnoresLoopback(t *testing.T) {
	r := zyre.Report{Peers: []zyre.PeerReport{
		{Endpoint: "tcp://10.0.0.1:1", RTT: 7}, {Endpoint: "tcp://127.0.0.1:1", RTT: 9}, {Endpoint: "tcp://10.0.0.2:1", RTT: 5},
	}}
	if got := LongestRTT(&r); got != 7 {
		t.Errorf("got %v", got)
	}
}

func TestHowLongCommandsWait(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		node := meshtest.AddHost(lan, "me").Mesh.Node()
		ctx := t.Context()
		always := func(*zyre.Report) bool { return true }
		for name, c := range map[string]struct {
			wait func()
			want time.Duration
		}{
			"prolonged":        {func() { prolong(ctx, node, time.Second, never, always) }, 8 * time.Second},
			"prolonged little": {func() { prolong(ctx, node, time.Second/2, never, always) }, 1500 * time.Millisecond},
			"prolonged most":   {func() { prolong(ctx, node, time.Hour, never, always) }, 10 * time.Second},
			"nobody comes":     {func() { _ = AwaitFirst(ctx, node, time.Second, func() bool { return false }) }, time.Second},
			"somebody is here": {func() { _ = AwaitFirst(ctx, node, time.Second, func() bool { return true }) }, 0},
			"no connections":   {func() { AwaitConnections(ctx, node, time.Second, false) }, 0},
			"introductions":    {func() { AwaitIntroduced(ctx, node, time.Second) }, 300 * time.Millisecond},
			"short wait":       {func() { AwaitIntroduced(ctx, node, 10*time.Millisecond) }, 10 * time.Millisecond},
		} {
			began := time.Now()
			if c.wait(); time.Since(began).Round(time.Millisecond) != c.want {
				t.Errorf("%s: waited %v, want %v", name, time.Since(began), c.want)
			}
		}
	})
}
