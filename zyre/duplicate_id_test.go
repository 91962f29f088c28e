package zyre

import (
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

// If two nodes have the same ID, both of them and their peers report it, with both
// endpoints.
func TestDuplicateIDIsReported(t *testing.T) {
	t.Run("beacons", func(t *testing.T) {
		cfg := loopbackConfig(t)
		cfg.Interval = 200 * time.Millisecond
		wantDuplicateIDReported(t, startReal(t, cfg), cfg)
	})
	t.Run("gossip", func(t *testing.T) {
		cfg := Config{Interface: "lo", BeaconPort: -1, GossipBind: []string{"tcp://127.0.0.1:*"}}
		hub := startReal(t, cfg)
		cfg.GossipBind, cfg.GossipConnect = nil, hub.GossipEndpoints()
		wantDuplicateIDReported(t, hub, cfg)
	})
	t.Run("gossip hub and leaf", func(t *testing.T) {
		cfg := Config{ID: ID{1, 2}, Interface: "lo", BeaconPort: -1, GossipBind: []string{"tcp://127.0.0.1:*"}}
		hub := startReal(t, cfg)
		cfg.GossipConnect = hub.GossipEndpoints()
		twins := []*Node{hub, startReal(t, cfg)}
		for _, n := range twins {
			awaitTwins(t, n, twins)
		}
	})
}

// wantDuplicateIDReported starts two nodes with cfg and one ID, and awaits their report and peer's.
func wantDuplicateIDReported(t *testing.T, peer *Node, cfg Config) {
	cfg.ID = ID{1, 2}
	twins := []*Node{startReal(t, cfg), startReal(t, cfg)}
	for _, n := range append(twins, peer) {
		awaitTwins(t, n, twins)
	}
}

// awaitTwins awaits a report of n that the twins have one ID.
func awaitTwins(t *testing.T, n *Node, twins []*Node) {
	t.Helper()
	awaitReport(t, n, "duplicate-id", func(r *Report) bool {
		return slices.ContainsFunc(r.Findings, func(f Finding) bool {
			return f.Code == "duplicate-id" && f.Peer == twins[0].ID() && namesPorts(t, f.Text, twins)
		})
	})
}

// namesPorts reports whether text has the port of each node.
func namesPorts(t *testing.T, text string, nodes []*Node) bool {
	for _, n := range nodes {
		u, err := url.Parse(n.Endpoints()[0])
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(text, ":"+u.Port()) {
			return false
		}
	}
	return true
}

// A node hears its own beacons from all addresses of its host, also from those that it
// does not listen on. It does not report a second node.
func TestOwnBeaconsFromAnotherAddressAreNotADuplicate(t *testing.T) {
	t.Parallel()
	cfg := loopbackConfig(t)
	cfg.Interval, cfg.Listen = 20*time.Millisecond, "127.0.0.1:0"
	n := startReal(t, cfg)
	other := netip.MustParseAddr("10.0.0.7")
	beaconHandler{n}.Changed(nil, []netip.Prefix{netip.MustParsePrefix("127.0.0.1/8"), netip.PrefixFrom(other, 24)})
	told := func() bool {
		return slices.ContainsFunc(n.Diagnose().Findings, func(f Finding) bool { return f.Code == "duplicate-id" })
	}
	hear := func(port uint16) {
		p := packetFrom(n, zre.Beacon{ID: n.ID(), Port: port})
		p.From = netip.AddrPortFrom(other, 1)
		beaconHandler{n}.Heard(p)
	}
	own := n.inbox.Addr().Port()
	beacons := time.NewTicker(cfg.Interval / 4)
	defer beacons.Stop()
	for range 40 {
		<-beacons.C
		if hear(own); told() {
			t.Fatal("its own beacons were reported as another node's")
		}
	}
	check.Eventually(t, "a second node on this host", func() bool { hear(own + 1); return told() })
}
