//go:build long

package soak

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A topology restricts which hosts can dial each other. Host 0 runs the collector, hosts 0 and 1
// publish files, and hosts 0 to 2 vote for the lease.
type topology struct {
	firewalled []int // hosts that accept no connections
	isolated   []int // hosts that cannot reach each other
	relays     []int
	noBeacons  bool // the other hosts name the relays as their only peers
}

// TestPaths runs all layers over reverse and relayed connections, during all kinds of faults.
func TestPaths(t *testing.T) {
	for _, c := range []condition{
		{name: "firewallOnCollector", topology: topology{firewalled: []int{0}}},
		{name: "firewallOnReporter", topology: topology{firewalled: []int{1}}, largeFiles: true},
		{name: "isolationAndRelay", topology: topology{isolated: []int{0, 1, 2, 3}, relays: []int{4}}, largeFiles: true},
		{name: "isolationAndTwoRelays", topology: topology{isolated: []int{0, 1, 2}, relays: []int{3, 4}}},
		{name: "firewallsAndRelay", topology: topology{firewalled: []int{0, 1, 2}, relays: []int{4}, noBeacons: true}},
	} {
		c.play = chaos
		playPlainAndSecure(t, c)
	}
}

// TestPathsOnSlowLinks runs all layers on a network that has all three paths. Nothing may fail.
func TestPathsOnSlowLinks(t *testing.T) {
	mixed := topology{firewalled: []int{0}, isolated: []int{1, 3}, relays: []int{4}}
	playPlainAndSecure(t, condition{name: "64kbit", topology: mixed, play: links(zyretest.Link{Rate: 8000})})
	playPlainAndSecure(t, condition{name: "rtt1s", topology: mixed, play: links(zyretest.Link{Delay: 500 * time.Millisecond})})
}

// TestPathsChange changes the topology while the layers run.
func TestPathsChange(t *testing.T) {
	isolation := topology{isolated: []int{0, 1, 2, 3}, relays: []int{4}}
	playPlainAndSecure(t, condition{name: "isolationEnds", topology: isolation, play: isolationEnds})
	playPlainAndSecure(t, condition{name: "duringChaos", topology: topology{relays: []int{4}}, play: changeDuringChaos})
}

func playPlainAndSecure(t *testing.T, c condition) {
	plain := c
	plain.name += "/plain"
	plain.config = c.topology.configure
	encrypted := c
	encrypted.name += "/secure"
	encrypted.config = func(host int, cfg *zyre.Config) {
		secure(host, cfg)
		c.topology.configure(host, cfg)
	}
	playAll(t, []condition{plain, encrypted})
}

// isolationEnds makes relayed sessions move to direct paths. No session may end, and no message
// or call may be lost.
func isolationEnds(w *world) {
	time.Sleep(30 * time.Second)
	w.locked(func() { w.calm = true })
	time.Sleep(30 * time.Second)
	w.changeTopology(topology{relays: w.topology.relays})
	time.Sleep(2 * time.Minute)
}

// changeDuringChaos turns firewalls and isolation on and off at random. It ends with isolation
// only, because a firewall does not affect established connections, and so does not decide their
// path.
func changeDuringChaos(w *world) {
	rng := rand.New(rand.NewPCG(w.seed, 0))
	w.allowOutages()
	clients := len(w.hosts) - 1
	someClients := func() []int { return rng.Perm(clients)[:rng.IntN(clients+1)] }
	for range 4 {
		w.changeTopology(topology{firewalled: someClients(), isolated: someClients(), relays: w.topology.relays})
		w.lan.Chaos(45*time.Second, zyretest.AllFaults)
	}
	w.changeTopology(topology{isolated: someClients(), relays: w.topology.relays})
}

func (w *world) changeTopology(top topology) {
	w.locked(func() {
		w.topology = top
		w.topologyChanged = true
	})
	for i, h := range w.hosts {
		h.BlockIncoming(slices.Contains(top.firewalled, i))
		h.Isolate(slices.Contains(top.isolated, i))
	}
}

// apply restricts a new host.
func (top topology) apply(host int, h *zyretest.Host) {
	if slices.Contains(top.firewalled, host) {
		h.BlockIncoming(true)
	}
	if slices.Contains(top.isolated, host) {
		h.Isolate(true)
	}
}

func (top topology) configure(host int, cfg *zyre.Config) {
	const relayPort = "5000"
	cfg.Relay = slices.Contains(top.relays, host)
	if !top.noBeacons {
		return
	}
	cfg.BeaconPort = -1
	if cfg.Relay {
		cfg.Listen = relayPort
		return
	}
	for _, relay := range top.relays {
		peer := fmt.Sprintf("tcp://h%d:%s", relay, relayPort)
		if cfg.Security != nil {
			peer += "|" + hostCert(relay).PublicKey().String()
		}
		cfg.Peers = append(cfg.Peers, peer)
	}
}

// pathsByDirectness lists the values of Peer.Path, from the best to the worst.
var pathsByDirectness = []string{"direct", "reverse", "relay"}

// bestPath returns the best path that the topology allows between two hosts.
func (top topology) bestPath(a, b int) string {
	aBlocks := slices.Contains(top.firewalled, a)
	bBlocks := slices.Contains(top.firewalled, b)
	bothIsolated := slices.Contains(top.isolated, a) && slices.Contains(top.isolated, b)
	switch {
	case a == b:
		return "direct"
	case bothIsolated, aBlocks && bBlocks:
		return "relay"
	case aBlocks, bBlocks:
		return "reverse"
	}
	return "direct"
}

// paths checks that no session ever reports a better path than the topology allows, and that in
// the end every session uses the best one.
type paths struct{}

// hostOf returns the host of a member or of the collector.
func hostOf(p zyre.Peer) int {
	if p.Name == collectorName {
		return 0
	}
	return int(p.ID[0])
}

func (paths) start(m *member) error {
	m.every(2, func(*rand.Rand, int) {
		peers := m.node.Peers()
		m.note(func() {
			if m.topologyChanged {
				return // sessions may still use a path that no longer exists
			}
			for _, p := range peers {
				best := m.topology.bestPath(m.host, hostOf(p))
				if slices.Index(pathsByDirectness, p.Path) < slices.Index(pathsByDirectness, best) {
					m.broken("%s reports the path %q to %s, but the best possible one is %q", m.run, p.Path, p.Name, best)
				}
			}
		})
	})
	return nil
}

func (paths) unsettled(w *world) error {
	for _, m := range w.members {
		for _, p := range m.node.Peers() {
			if want := w.topology.bestPath(m.host, hostOf(p)); p.Path != want {
				return fmt.Errorf("%s has the path %q to %s, want %q", m.run, p.Path, p.Name, want)
			}
			viaRelay := slices.ContainsFunc(w.topology.relays, func(host int) bool { return hostID(host) == p.Relay })
			if viaRelay != (p.Path == "relay") {
				return fmt.Errorf("%s has the path %q to %s, with the relay %v", m.run, p.Path, p.Name, p.Relay)
			}
		}
	}
	return nil
}
