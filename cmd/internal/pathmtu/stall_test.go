package pathmtu

import (
	"net/netip"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A transfer is what the publisher sees at one moment. It begins as one that is stuck in a hole.
type transfer struct {
	*pair
	stall  *Stall
	second int
	stats  content.Stats
}

func TestStall(t *testing.T) {
	other := socket{remote: netip.MustParseAddrPort("192.0.2.1:1")}
	for _, c := range []struct {
		name     string
		mtu      int64
		change   func(*transfer)
		fails    bool
		warnings int
	}{
		{"hole", 1400, func(*transfer) {}, true, 1},
		{"hole toward a peer that cannot be dialed", 1400, func(x *transfer) { x.near.network.noDials.Store(true) }, true, 1},
		{"hole on a system without socket statistics", 1400, withoutSockets, true, 1},
		{"no hole on such a system", 0, withoutSockets, false, 0},
		{"hole toward a receiver that connects from another address", 1400, fromOtherAddress, true, 1},
		{"no hole toward such a receiver", 0, fromOtherAddress, false, 0},
		{"hole toward such a receiver, whose first probe is inconclusive", 1400, func(x *transfer) {
			fromOtherAddress(x)
			x.near.network.noDials.Store(x.second < 18)
		}, true, 1},
		{"lossy link to such a receiver", 1400, func(x *transfer) {
			fromOtherAddress(x)
			x.sockets[0].acked = uint64(x.second / 5)
		}, false, 0},
		{"retransmissions with another cause", 0, func(*transfer) {}, false, 0},
		{"slow receiver", 1400, func(x *transfer) { x.sockets[0].isRetransmitting = false }, false, 0},
		{"lossy link", 1400, func(x *transfer) { x.sockets[0].acked = uint64(x.second / 5) }, false, 0},
		{"another receiver is still behind", 1400, func(x *transfer) { x.stats.Behind = 2 }, false, 1},
		{"another socket is still sending", 1400, func(x *transfer) { x.sockets = append(x.sockets, other) }, false, 1},
		{"other receivers supply the pieces", 1400, func(x *transfer) { x.stats.SharedBytes = uint64(x.second) }, false, 1},
		{"outage toward a peer that cannot be dialed", 0, outageWithoutProbes, false, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			simulatePair(t, 1, zyretest.Link{}, func(t *testing.T, p *pair) {
				p.near.network.mtu.Store(c.mtu)
				if hole := runTransfer(p, c.change); (hole != nil) != c.fails {
					t.Errorf("got %v, want a failure: %t", hole, c.fails)
				}
				p.wantWarnings(t, c.warnings)
			})
		})
	}
}

func TestAStuckStrangerCausesNoProbesOfOtherReceivers(t *testing.T) {
	simulatePair(t, 1, zyretest.Link{}, func(t *testing.T, p *pair) {
		p.near.network.mtu.Store(1400) // so that a probe would cause a warning
		hole := runTransfer(p, func(x *transfer) {
			fromOtherAddress(x)
			x.stall.receivers = func() []zyre.Peer { return []zyre.Peer{p.peer, {ID: zyre.ID{1}}} }
		})
		if hole != nil {
			t.Error(hole)
		}
		p.wantWarnings(t, 0)
	})
}

func TestAnUnlistedAddressIsProbedAtIntervals(t *testing.T) {
	simulatePair(t, 1, zyretest.Link{}, func(t *testing.T, p *pair) {
		before := p.near.network.dials.Load()
		hole := runTransfer(p, fromOtherAddress)
		if probes := p.near.network.dials.Load() - before; hole != nil || probes != 3 {
			t.Errorf("got %v after %d probes in 40 s, want no hole after 3", hole, probes)
		}
	})
}

func TestEveryReceiverMustHaveAConclusiveHole(t *testing.T) {
	hole := new(Hole)
	blocked := &path{hole: hole, foundAt: time.Now()}
	for _, c := range []struct {
		name string
		path *path // to the first receiver; the second is always blocked
		rtt  time.Duration
		want *Hole
	}{
		{"blocked", blocked, maxConclusiveRTT, hole},
		{"too distant for a conclusive probe", blocked, maxConclusiveRTT + 1, nil},
		{"healthy", &path{verdict: Passes}, 0, nil},
		{"blocked long ago", &path{hole: hole, foundAt: time.Now().Add(-holeLifetime)}, 0, nil},
		{"unknown", nil, 0, nil},
	} {
		stall := Stall{watch: &Watch{paths: map[zyre.ID]*path{{1}: c.path, {2}: blocked}}}
		if got := stall.holeOfAll([]zyre.Peer{{ID: zyre.ID{1}, RTT: c.rtt}, {ID: zyre.ID{2}}}); got != c.want {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

func withoutSockets(x *transfer) { x.watch.sockets = func() ([]socket, bool) { return nil, false } }

func fromOtherAddress(x *transfer) { x.sockets[0].remote = netip.MustParseAddrPort("[2001:db8::1]:1") }

// outageWithoutProbes cuts the network for a while. TCP's backoff prolongs the stall after that.
func outageWithoutProbes(x *transfer) {
	x.near.network.noDials.Store(true)
	switch x.second {
	case 0:
		x.lan.Partition(x.near.Host)
	case 14:
		x.lan.Heal()
	}
}

// runTransfer checks a transfer for 40 s. Its receiver reconnects every 20 s, and is sent the
// beginning of the file again.
func runTransfer(p *pair, change func(*transfer)) *Hole {
	stall := p.watch.NewStall(p.near.node.Peers)
	for second := range 40 {
		attempt := second/20 + 1
		p.sockets = []socket{{remote: netip.AddrPortFrom(HostOf(&p.peer), uint16(attempt)), isRetransmitting: true}}
		x := transfer{pair: p, stall: stall, second: second, stats: content.Stats{Behind: 1, Sent: uint64(attempt), SentBytes: uint64(attempt) * large}}
		change(&x)
		if hole := stall.Check(&x.stats); hole != nil {
			return hole
		}
		pass(time.Second)
	}
	return nil
}
