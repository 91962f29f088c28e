package node

import (
	"net/netip"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

// aged returns h with an age.
func aged(h *Heard, age time.Duration) *Heard {
	h.Age = age
	return h
}

// A gateway's only beacon is the first of a backlog, in which those of 600 other nodes follow.
func TestABacklogOfBeacons(t *testing.T) {
	const gateway, others = 1, 600
	for name, c := range map[string]struct {
		isLeaf, sayGoodbye      bool
		areElsewhere, areSecure bool          // the others
		gap                     time.Duration // between two nodes
		dials                   int
		first                   uint16 // the port of the first dial
	}{
		"short commands":         {sayGoodbye: true, dials: 1, first: gateway},
		"killed nodes":           {dials: maxStaleDials, first: gateway + others + 1 - maxStaleDials},
		"killed on another host": {areElsewhere: true, dials: maxStaleDials + 1, first: gateway},
		"another mesh":           {areSecure: true, dials: 1, first: gateway},
		"a leaf":                 {isLeaf: true, dials: others + 1, first: gateway},
		"ages that remain wrong": {gap: 20 * time.Millisecond, dials: others + 1, first: gateway},
	} {
		t.Run(name, func(t *testing.T) {
			e := check.Must(New(Config{ID: zre.ID{15: 1}, Port: 9999, Beacon: true, Leaf: c.isLeaf}))
			var fx Effects
			var now mono.Time
			e.Start(now, &fx)
			hear := func(node, port uint16) {
				b := zre.Beacon{ID: zre.ID{1, byte(node >> 8), byte(node)}, Port: port}
				b.Secure = c.areSecure && node != gateway
				from := netip.MustParseAddr("10.0.0.2")
				if c.areElsewhere && node != gateway {
					from = from.Next()
				}
				e.Step(now, aged(&Heard{Beacon: b, From: from}, time.Minute), &fx)
			}
			hear(gateway, gateway)
			for node := uint16(gateway + 1); node <= gateway+others; node++ {
				now = now.Add(c.gap)
				hear(node, node)
				hear(node, node)
				if c.sayGoodbye {
					hear(node, 0)
				}
			}
			e.Step(now.Add(staleQuiet), &Tick{}, &fx)
			check.Equal(t, "dials", len(fx.Dials), c.dials)
			check.Equal(t, "the first dial", fx.Dials[0].Endpoints[0].Port, c.first)
		})
	}
}

// A leaf that has sent its request during a gateway's stall may have stopped repeating it.
func TestAStaleRequestIsAnswered(t *testing.T) {
	e := check.Must(New(Config{ID: zre.ID{15: 1}, Port: 9999, Beacon: true, Interval: time.Hour}))
	var fx Effects
	e.Start(0, &fx)
	runUntil := func(end time.Duration) {
		for e.Next() < mono.Time(end) {
			e.Step(e.Next(), &Tick{}, &fx)
		}
	}
	runUntil(5 * time.Minute)
	fx.Reset()
	e.Step(mono.Time(5*time.Minute), aged(&Heard{}, time.Minute), &fx)
	runUntil(6 * time.Minute)
	check.Equal(t, "beacons", len(fx.Beacons), 1)
}
