package zyre

import (
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/node"
)

// A host name is resolved with each dial, as it may be missing at first and change later. Diagnose
// reports why no peer is connected there.
func TestNamesAreResolvedAgain(t *testing.T) {
	long.Only(t)
	names := hosttest.StartDNS(t)
	far := startReal(t, Config{Name: "far", Interface: "lo", BeaconPort: -1, Listen: "127.0.0.1:0", GossipBind: []string{"tcp://127.0.0.1:*"}})
	for what, dials := range map[string]func(cfg *Config){
		"peer.example": func(cfg *Config) {
			cfg.Peers = []string{"tcp://peer.example:" + strconv.Itoa(int(far.inbox.Addr().Port()))}
		},
		"hub.example": func(cfg *Config) {
			cfg.GossipConnect = []string{strings.Replace(far.GossipEndpoints()[0], "127.0.0.1", "hub.example", 1)}
		},
	} {
		t.Run(what, func(t *testing.T) {
			cfg := Config{Name: "near", Interface: "lo", BeaconPort: -1}
			dials(&cfg)
			near := startReal(t, cfg)
			awaitError(t, near, "lookup "+what)
			names.Set(what+".", netip.MustParseAddr("127.0.0.77")) // no node listens there
			awaitError(t, near, "127.0.0.77")
			names.Set(what+".", netip.MustParseAddr("127.0.0.1"))
			awaitEvent(t, near, Enter, far)
		})
	}
}

func TestEveryAddressOfANameIsDialed(t *testing.T) {
	probe, err := net.Listen("tcp", "127.0.0.2:0")
	if err != nil {
		t.Skipf("needs several loopback addresses: %v", err)
	}
	probe.Close()
	names := hosttest.StartDNS(t)
	one := startReal(t, Config{Interface: "lo", BeaconPort: -1, Listen: "127.0.0.1:0"})
	port := strconv.Itoa(int(one.inbox.Addr().Port()))
	two := startReal(t, Config{Interface: "lo", BeaconPort: -1, Listen: "127.0.0.2:" + port})
	names.Set("mesh.example.", one.inbox.Addr().Addr())
	configured := startReal(t, Config{Interface: "lo", BeaconPort: -1, Peers: []string{"tcp://mesh.example:" + port}})
	later := startReal(t, Config{Interface: "lo", BeaconPort: -1})
	if err := later.Connect("tcp://mesh.example:" + port); err != nil {
		t.Fatal(err)
	}
	awaitEvent(t, configured, Enter, one)
	awaitEvent(t, later, Enter, one)
	names.Set("mesh.example.", one.inbox.Addr().Addr(), two.inbox.Addr().Addr())
	awaitEvent(t, configured, Enter, two)
	awaitEvent(t, later, Enter, two)
}

// awaitError waits until dialing the only configured peer or hub of n has failed for that
// reason.
func awaitError(t *testing.T, n *Node, why string) {
	t.Helper()
	awaitReport(t, n, why, func(r *Report) bool {
		return slices.ContainsFunc(r.Static, func(s StaticReport) bool { return strings.Contains(s.Error, why) }) ||
			slices.ContainsFunc(r.Hubs, func(h HubReport) bool { return strings.Contains(h.Error, why) })
	})
}

// awaitReport waits until ok accepts the report of n, and returns it.
func awaitReport(t *testing.T, n *Node, what string, ok func(r *Report) bool) Report {
	t.Helper()
	poll := time.NewTicker(10 * time.Millisecond)
	defer poll.Stop()
	for give := time.Now().Add(10 * time.Second); ; <-poll.C {
		r := n.Diagnose()
		if ok(&r) {
			return r
		}
		if time.Now().After(give) {
			t.Fatalf("never told %q: %+v, %+v", what, r.Static, r.Hubs)
		}
	}
}

// All hosts may share one list of hubs and peers that includes their own endpoint.
// Diagnose reports no problem.
func TestOwnEndpointsAreNotAProblem(t *testing.T) {
	hub := startReal(t, Config{Interface: "lo", BeaconPort: -1, GossipBind: []string{"tcp://127.0.0.1:*"}})
	gossip, inbox := hub.GossipEndpoints()[0], hub.Endpoints()[0]
	if err := hub.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	n := startReal(t, Config{
		Interface: "lo", BeaconPort: -1, Listen: strings.TrimPrefix(inbox, "tcp://"), Peers: []string{inbox},
		GossipBind: []string{gossip}, GossipConnect: []string{gossip},
	})
	r := awaitReport(t, n, "our own", func(r *Report) bool { return r.Hubs[0].Own && r.Static[0].Own })
	r.Uptime = time.Hour
	known := make([]node.Known, len(r.Peers))
	statics := make([]node.KnownStatic, len(r.Static))
	for _, f := range n.evidence(&r, known, statics).Findings() {
		if f.Severity != Remark {
			t.Errorf("found %+v", f)
		}
	}
}
