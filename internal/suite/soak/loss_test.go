//go:build long

package soak

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/zyretest/memnet"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

const (
	lossyHosts = 3
	// lossyFor is how long packets are lost after all nodes have connected.
	lossyFor = time.Minute
)

// A lossyScenario runs one layer on healthy hosts, whose packets are lost and late.
type lossyScenario struct {
	layer func(w *world) layer
	// mayFail means that the layer has a documented timeout that the delays can exceed. Its operations may
	// then fail, but its other guarantees must hold.
	mayFail bool
	// isDirect means that the layer needs direct connections. Otherwise the seed may add a firewall or a relay.
	isDirect bool
	// faults replaces the packet loss, on hosts that all have IPv4 and IPv6. It may be nil.
	faults func(w *world, rng *rand.Rand, processes []*memnet.Process)
}

// TestPacketLoss runs each layer on the network of internal/suite/lossy. No node may report an EXIT, and the
// layer must keep its guarantees. SWIM is missing, because it needs real sockets.
func TestPacketLoss(t *testing.T) {
	for i, row := range []struct {
		name string
		play func(t *testing.T, lan *zyretest.LAN, seed uint64, rng *rand.Rand)
	}{
		{"groups", lossyScenario{layer: func(*world) layer { return new(talk) }}.play},
		{"topics", lossyScenario{layer: func(*world) layer { return newTopics() }}.play},
		{"streams", lossyScenario{layer: func(*world) layer { return new(streams) }}.play},
		{"calls", lossyScenario{layer: func(*world) layer { return newCalls() }}.play},
		{"maps", lossyScenario{layer: func(*world) layer { return newSharedMap() }}.play},
		{"letters", lossyScenario{layer: func(*world) layer { return newMail() }}.play},
		{"leases", lossyScenario{layer: func(*world) layer { return new(leases) }, mayFail: true}.play},
		{"files", lossyScenario{layer: withLargeFiles}.play},
		{"log", lossyScenario{layer: func(*world) layer { return newMeshLog() }}.play},
		{"roster", lossyScenario{layer: newRosterChanges}.play},
		{"chat", lossyScenario{layer: newChats}.play},
		{"gossip", lossyScenario{layer: withGossip, isDirect: true}.play},
		{"filemq", lossyScenario{layer: newMirror, isDirect: true}.play},
		{"bridge", playLossyBridges},
		{"thirdParty", playLossyThirdParty},
	} {
		simulateSeeds(t, row.name, long.Pick[uint64](1, 4), func(t *testing.T, lan *zyretest.LAN, seed uint64) {
			row.play(t, lan, seed, rand.New(rand.NewPCG(seed, uint64(i))))
		})
	}
}

func withLargeFiles(w *world) layer {
	w.largeFiles = true
	return newFiles()
}

func withGossip(w *world) layer {
	w.reconfigure(func(host int, cfg *zyre.Config) {
		gossip(host, cfg)
		if cfg.Security != nil && host > 0 {
			cfg.GossipConnect[0] += "|" + hostCert(0).PublicKey().String()
		}
	})
	return new(talk)
}

// reconfigure adds a last step to the configuration of each node.
func (w *world) reconfigure(change func(host int, cfg *zyre.Config)) {
	config := w.config
	w.config = func(host int, cfg *zyre.Config) {
		config(host, cfg)
		change(host, cfg)
	}
}

func someLoss(rng *rand.Rand) memnet.Loss {
	return memnet.Loss{TCP: pick(rng, 0.02, 0.05, 0.1), Datagrams: float64(rng.IntN(31)) / 100}
}

// simulatedProcess returns the process behind the network of a simulated host.
func simulatedProcess(network virtual.Network) *memnet.Process {
	return network.(*virtual.Process).Network.(*memnet.Process)
}

// subnetOf returns the subnet of a LAN, to which it adds an idle host.
func subnetOf(lan *zyretest.LAN) (subnet *memnet.Net) {
	lan.Host("idle", func(_ context.Context, dir string) error {
		subnet = simulatedProcess(virtual.Owner(dir)).Host().Net()
		return nil
	})
	return subnet
}

func (s lossyScenario) play(t *testing.T, lan *zyretest.LAN, seed uint64, rng *rand.Rand) {
	w := &world{t: t, lan: lan, seed: seed, began: time.Now(), pace: time.Second}
	loss := someLoss(rng)
	isSecure := rng.IntN(2) == 0
	hasIPv6 := rng.IntN(2) == 0
	if s.faults != nil {
		loss = memnet.Loss{}
		hasIPv6 = true
	}
	if !s.isDirect {
		w.topology = pick(rng, topology{}, topology{firewalled: []int{1}}, topology{isolated: []int{0, 1}, relays: []int{2}})
	}
	t.Logf("loss %+v, topology %+v, secure %t, IPv6 %t", loss, w.topology, isSecure, hasIPv6)
	var networks [lossyHosts]zyre.Network
	var processes [lossyHosts]*memnet.Process
	w.prepare = func(m *member, _ *zyre.Config) {
		network := virtual.Owner(m.dir)
		networks[m.host] = memnet.Roaming{Network: network}
		processes[m.host] = simulatedProcess(network)
		if hasIPv6 {
			processes[m.host].Host().AddLinkLocal()
		}
	}
	w.config = func(host int, cfg *zyre.Config) {
		cfg.Network = networks[host%lossyHosts] // the collector has the next number, and runs on the first host
		if isSecure {
			secure(host, cfg)
		}
		w.topology.configure(host, cfg)
	}
	sessions := new(noExit)
	defer sessions.isOver.Store(true)
	w.layers = []layer{sessions, s.layer(w)}
	subnet := subnetOf(lan)
	subnet.SetLoss(loss)
	w.addHosts(lossyHosts)

	w.awaitConnections()
	w.locked(func() { w.calm = !s.mayFail })
	if s.faults != nil {
		s.faults(w, rng, processes[:])
	} else {
		time.Sleep(lossyFor)
	}
	subnet.SetLoss(memnet.Loss{})
	w.settle()
}

// awaitConnections waits until all members have opened their layers and see each other.
func (w *world) awaitConnections() {
	var err error
	for range 120 {
		time.Sleep(time.Second)
		w.locked(func() { err = w.unconnected() })
		if err == nil {
			return
		}
	}
	w.broken("%v", err)
}

func (w *world) unconnected() error {
	for _, m := range w.members {
		if m == nil {
			return errors.New("a member is still opening its layers")
		}
		for host := range w.members {
			if _, isConnected := m.node.Peer(hostID(host)); !isConnected && host != m.host {
				return fmt.Errorf("%s has not connected to h%d", m.run, host)
			}
		}
	}
	return nil
}

// noExit checks that no member reports an EXIT.
type noExit struct {
	isOver atomic.Bool // the hosts are about to stop
}

func (l *noExit) start(m *member) error {
	m.node.Observe(zyre.Observer{Event: func(ev *zyre.Event) {
		if ev.Kind == zyre.Exit && !l.isOver.Load() {
			m.broken("%s: a session has ended: %v", m.run, ev)
		}
	}})
	return nil
}

func (*noExit) unsettled(*world) error { return nil }

// playLossyBridges loses packets within two sites, and between their bridges and the server.
func playLossyBridges(t *testing.T, lan *zyretest.LAN, seed uint64, rng *rand.Rand) {
	loss := someLoss(rng)
	t.Logf("loss %+v", loss)
	subnet := subnetOf(lan)
	w := playSites(t, lan, seed, false, func(w *sites) {
		// A delay of 2 s causes a failover, in which the shouts of one bridge can overtake or repeat those of the other.
		w.a.mayRepeat = true
		w.b.mayRepeat = true
		subnet.SetLoss(loss)
		time.Sleep(lossyFor)
		subnet.SetLoss(memnet.Loss{})
	})
	if exits := w.a.exits.Load() + w.b.exits.Load(); exits > 0 {
		t.Errorf("the members of the sites report %d EXITs", exits)
	}
}
