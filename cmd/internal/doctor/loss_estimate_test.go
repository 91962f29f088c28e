package doctor

import (
	"math/rand/v2"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/pathmtu"
	"github.com/zyremesh/go-zyre/zyre"
)

// arrivalsAfter returns the times of beacons with these gaps, in milliseconds.
func arrivalsAfter(gaps ...int) []time.Duration {
	times := []time.Duration{0}
	for _, gap := range gaps {
		times = append(times, times[len(times)-1]+time.Duration(gap)*time.Millisecond)
	}
	return times
}

func sourceOf(node byte, from string) beaconSource {
	return beaconSource{id: zyre.ID{node}, from: netip.MustParseAddr(from), iface: 1}
}

func TestMissedBeacons(t *testing.T) {
	for name, tt := range map[string]struct {
		gaps   []int
		pauses []time.Duration
		peers  int
		want   int
	}{
		"steady":                      {gaps: []int{880, 1000, 940, 880, 1000}},
		"one lost":                    {gaps: []int{940, 1880, 1000}, want: 1},
		"three in a row":              {gaps: []int{1000, 4000, 1000}, want: 3},
		"default wait":                {gaps: []int{0, 100, 0, 200, 1900, 940}, want: 1},
		"lost in low-power mode":      {gaps: []int{2000, 3750, 1880, 1880}, want: 1},
		"lost at 5 s":                 {gaps: []int{5000, 5000, 10000, 5000}, want: 1},
		"low power":                   {gaps: []int{100, 200, 2000, 1750, 2000}},
		"low power, C peer joins":     {gaps: []int{2000, 2000, 1000, 100, 200, 1000, 1000, 1000}},
		"low power, C peer leaves":    {gaps: []int{1000, 1000, 1000, 2000, 2000}},
		"newcomer halves a gap":       {gaps: []int{2000, 1000, 100, 200, 2000, 1000, 100, 200}},
		"many newcomers":              {gaps: []int{100, 100, 100, 1000, 100, 100, 100, 100, 1000, 100, 100}},
		"bursts in a large mesh":      {gaps: []int{500, 500, 500, 1000, 500, 500, 1000, 500}, peers: 166},
		"restart with the same ID":    {gaps: []int{1000, 1000, 3000, 100, 200, 1000, 1000}},
		"late, then on time":          {gaps: []int{1300, 700, 1300, 700}},
		"backlog of the receiver":     {gaps: []int{1000, 2000, 0, 1000, 1900, 100, 1000}},
		"sender is late":              {gaps: []int{1000, 1400, 1000, 2400, 1000}},
		"pause of the whole machine":  {gaps: []int{1000, 2000, 1000}, pauses: []time.Duration{2900 * time.Millisecond}},
		"burst cut off by the report": {gaps: []int{2000, 1000}, pauses: []time.Duration{3050 * time.Millisecond}},
	} {
		arrivals := map[beaconSource][]time.Duration{sourceOf(1, "10.0.0.1"): arrivalsAfter(tt.gaps...)}
		if got := missedBeacons(arrivals, tt.pauses, tt.peers); got.lost != tt.want {
			t.Errorf("%s: %d beacons missed, want %d", name, got.lost, tt.want)
		}
	}
}

// TestMissedBeaconsMatchesModel observes three senders for a minute. They send a burst for each
// newcomer, and an access point delays their broadcasts by up to 300 ms.
func TestMissedBeaconsMatchesModel(t *testing.T) {
	const runs = 200
	for _, tt := range []struct {
		loss        float64
		least, most int // runs that report loss
	}{{0, 0, 0}, {0.05, runs / 2, runs}, {0.2, runs * 9 / 10, runs}} {
		reports := 0
		for seed := range uint64(runs) {
			rng := rand.New(rand.NewPCG(seed, 0))
			arrivals := map[beaconSource][]time.Duration{
				sourceOf(1, "10.0.0.1"): modelArrivals(rng, time.Second, tt.loss),
				sourceOf(2, "10.0.0.2"): modelArrivals(rng, time.Second, tt.loss),
				sourceOf(3, "10.0.0.3"): modelArrivals(rng, 2*time.Second, tt.loss),
			}
			if got := missedBeacons(arrivals, []time.Duration{time.Minute}, 3); got.isSignificant() {
				reports++
			}
		}
		if reports < tt.least || reports > tt.most {
			t.Errorf("loss %v: reported in %d of %d runs, want %d to %d", tt.loss, reports, runs, tt.least, tt.most)
		}
	}
}

func modelArrivals(rng *rand.Rand, interval time.Duration, loss float64) (times []time.Duration) {
	upTo := func(d time.Duration) time.Duration { return time.Duration(rng.Int64N(int64(d))) }
	var now time.Duration
	send := func(gap time.Duration) {
		now += gap
		if rng.Float64() >= loss {
			times = append(times, now+upTo(300*time.Millisecond))
		}
	}
	for now < time.Minute-2*interval {
		if rng.IntN(10) > 0 {
			send(interval - upTo(interval/8))
			continue
		}
		send(upTo(interval))
		send(100 * time.Millisecond)
		send(200 * time.Millisecond)
	}
	return times
}

func TestLossFindings(t *testing.T) {
	type beacons = map[beaconSource][]time.Duration
	oneHole := arrivalsAfter(1000, 2000, 1000)
	ann, bob := sourceOf(1, "10.0.0.1"), sourceOf(2, "10.0.0.2")
	probe := func(node byte, lost, sent int) probedPeer {
		return probedPeer{zyre.ID{node}, pathmtu.Loss{Lost: lost, Sent: sent}}
	}
	for name, tt := range map[string]struct {
		arrivals beacons
		probed   []probedPeer
		want     string // in the only finding; empty for none
	}{
		"one hole":          {arrivals: beacons{ann: oneHole}},
		"two hosts":         {arrivals: beacons{ann: oneHole, bob: oneHole}, want: "2 of 8 (25%) beacons did not arrive on wlan0. They were from 020000, ann 010000."},
		"IPv4 and IPv6":     {arrivals: beacons{ann: oneHole, sourceOf(1, "fe80::1"): oneHole}},
		"one host":          {arrivals: beacons{ann: oneHole, sourceOf(2, "10.0.0.1"): oneHole}},
		"two interfaces":    {arrivals: beacons{ann: oneHole, {id: ann.id, from: bob.from, iface: 2}: oneHole}},
		"own beacons":       {arrivals: beacons{ann: oneHole, sourceOf(9, "10.0.0.9"): oneHole}},
		"two segments":      {probed: []probedPeer{probe(1, 2, 20)}},
		"low rate":          {probed: []probedPeer{probe(1, 3, 1000)}},
		"one bad link":      {probed: []probedPeer{probe(1, 5, 100), probe(2, 0, 1000)}, want: "5 of 100 (5%) TCP segments"},
		"several bad links": {probed: []probedPeer{probe(1, 2, 10), probe(2, 1, 10)}, want: "3 of 20 (15%) TCP segments"},
	} {
		r := &zyre.Report{
			ID: zyre.ID{9}, Peers: []zyre.PeerReport{{ID: ann.id, Name: "ann"}},
			Interfaces: []zyre.InterfaceReport{{Name: "wlan0", Index: 1}, {Name: "eth0", Index: 2}},
		}
		(&lossMeter{arrivals: tt.arrivals, probed: tt.probed}).conclude(r)
		switch {
		case len(r.Findings) != min(1, len(tt.want)):
			t.Errorf("%s: findings %+v, want %q", name, r.Findings, tt.want)
		case tt.want == "":
		case !strings.Contains(r.Findings[0].Text, tt.want):
			t.Errorf("%s: text %q, want %q", name, r.Findings[0].Text, tt.want)
		case r.Findings[0].Severity != zyre.Warning:
			t.Errorf("%s: severity %s, want a warning, which does not change the exit code", name, r.Findings[0].Severity)
		}
	}
}
