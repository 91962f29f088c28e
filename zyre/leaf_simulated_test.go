package zyre_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/node/leaves"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func addLeaves(lan *zyretest.LAN, count int, cfg zyre.Config) (nodes []*zyre.Node) {
	cfg.Leaf = true
	for i := range count {
		nodes = append(nodes, meshtest.AddHostWith(lan, fmt.Sprint("leaf", i), cfg).Mesh.Node())
	}
	return nodes
}

// wantSpreadArrivals checks that a node that has just started gets all leaves, a few at a time, and
// expects more until it has them.
func wantSpreadArrivals(t *testing.T, node *zyre.Node, count int) {
	t.Helper()
	deadline := time.Now().Add(20 * time.Second)
	for before := 0; before < count; time.Sleep(10 * time.Millisecond) {
		status := hooks.Of(node).Leaves()
		switch {
		case status.Connected-before > leaves.Few/2:
			t.Fatalf("%d leaves have arrived together", status.Connected-before)
		case status.Connected > 0 && status.Connected < count && !status.IsIncomplete:
			t.Fatalf("the node expects no more than %d leaves", status.Connected)
		case time.Now().After(deadline):
			t.Fatalf("only %d leaves have arrived", status.Connected)
		}
		before = status.Connected
	}
	time.Sleep(3 * time.Second)
	if hooks.Of(node).IsConnecting() {
		t.Error("the node still expects leaves")
	}
}

func TestLeavesSpreadTheirDials(t *testing.T) {
	const count = 100
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		gateway := meshtest.AddHost(lan, "gateway")
		nodes := addLeaves(lan, count, zyre.Config{})
		time.Sleep(5 * time.Second)
		for _, crash := range variants(t.Name(), gateway.Kill, gateway.PowerOff, gateway.Stop) {
			crash()
			gateway.Start()
			wantSpreadArrivals(t, gateway.Mesh.Node(), count)
		}
		wantSpreadArrivals(t, meshtest.AddHost(lan, "laptop").Mesh.Node(), count)
		for _, node := range nodes {
			peers := node.Peers()
			if len(peers) != 2 || slices.ContainsFunc(peers, func(p zyre.Peer) bool { return p.Leaf }) {
				t.Fatalf("%s has the peers %v", node.Name(), peers)
			}
		}
	})
}

func TestIdleLeavesAreSparedPings(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		gateway := meshtest.AddHost(lan, "gateway").Mesh.Node()
		leaf := addLeaves(lan, 80, zyre.Config{})[0]
		time.Sleep(20 * time.Second)
		heard := map[int64]bool{}
		for range 60 {
			peer, _ := gateway.Peer(leaf.ID())
			heard[peer.LastSeen.Unix()] = true
			time.Sleep(time.Second)
		}
		if len(heard) < 4 || len(heard) > 6 {
			t.Errorf("the leaf has sent %d times in a minute, want once in 15 s", len(heard))
		}
	})
}

func TestALeafsAddressIsNotPassedOn(t *testing.T) {
	members := meshtest.NewRoster(t, "", "sensor")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		cfg := members.Config(meshtest.Owner)
		cfg.BeaconPort = -1
		cfg.GossipBind = []string{"tcp://*:5669"}
		hub := meshtest.AddHostWith(lan, "hub", cfg).Mesh.Node()
		cfg = members.Config("sensor")
		cfg.Listen = "41000"
		cfg.GossipConnect = []string{"tcp://hub:5669|" + hooks.Guard(hub).Self().Key.String()}
		leaf := addLeaves(lan, 1, cfg)[0]
		meshtest.AddHostWith(lan, "laptop", cfg)
		time.Sleep(20 * time.Second)
		peer, _ := hub.Peer(leaf.ID())
		if !peer.Leaf || peer.Headers[access.FixedPortHeader] != "" {
			t.Errorf("the hub sees %+v", peer)
		}
		if tuples := hub.Stats().Gossip.Tuples; tuples != 1 {
			t.Errorf("the hub has %d entries, want only the laptop's", tuples)
		}
	})
}

func TestALeafExplainsWhyItFindsNoLeaf(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		nodes := addLeaves(lan, 2, zyre.Config{Listen: "41000", Peers: []string{"tcp://leaf1:41000"}})
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		_, dialErr := nodes[0].Dial(ctx, "tcp", "leaf1:80")
		whisperErr := nodes[0].Whisper(ctx, nodes[1].ID(), []byte("hello"))
		_, waitErr := nodes[0].WaitPeer(ctx, "leaf1")
		staticErr := errors.New(nodes[0].Diagnose().Static[0].Error)
		for i, err := range []error{dialErr, whisperErr, waitErr, staticErr} {
			if err == nil || !strings.Contains(err.Error(), "two leaves never connect") {
				t.Errorf("error %d is %v", i, err)
			}
		}
		if !errors.Is(waitErr, context.DeadlineExceeded) {
			t.Errorf("WaitPeer: %v", waitErr)
		}
	})
}

func TestALeafRejectsSettingsThatCannotWork(t *testing.T) {
	for reason, cfg := range map[string]zyre.Config{
		"relay":    {Relay: true},
		"election": {Contest: []string{"G"}},
		"SWIM":     {Swim: &zyre.SwimConfig{}},
		"hub":      {GossipBind: []string{"tcp://127.0.0.1:*"}},
	} {
		cfg.Leaf = true
		cfg.Interface = "lo"
		_, startErr := zyre.Start(t.Context(), cfg)
		for _, err := range []error{startErr, cfg.Check()} {
			wrong, ok := errors.AsType[*zyre.ConfigError](err)
			if !ok || wrong.Field != "Leaf" || !strings.Contains(err.Error(), reason) {
				t.Errorf("%s: %v", reason, err)
			}
		}
	}
}

func TestLeavesWithoutAGatewayAssumeTheSizeOfTheRoster(t *testing.T) {
	long.Only(t) // the roster has 64 members
	var names []string
	for i := range 2 * leaves.Few {
		names = append(names, fmt.Sprint("sensor", i))
	}
	members := meshtest.NewRoster(t, "", names...)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		addLeaves(lan, len(names), members.Config(names[0]))
		time.Sleep(time.Minute)
		gateway := meshtest.AddHostWith(lan, "gateway", members.Config(meshtest.Owner))
		wantSpreadArrivals(t, gateway.Mesh.Node(), len(names))
	})
}
