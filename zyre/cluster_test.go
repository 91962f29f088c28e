package zyre

import (
	"context"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// Two clusters that share a hub, a UDP port or a list of peers do not connect. A node without a
// cluster name connects to both.
func TestClustersOnOneNetwork(t *testing.T) {
	hub, err := ServeGossip(t.Context(), Config{Interface: "lo", GossipBind: []string{"tcp://127.0.0.1:*"}}, nil)
	send(t, err)
	defer func() { send(t, hub.Close(context.Background())) }()
	port := loopbackConfig(t).BeaconPort
	for _, way := range []struct {
		name string
		cfg  Config
		peer bool // each node has the endpoints of earlier ones in Peers
	}{
		{"gossip", Config{BeaconPort: -1, GossipConnect: hub.Endpoints()}, false},
		{"beacons", Config{BeaconPort: port}, false},
		{"named peers", Config{BeaconPort: -1}, true},
		{"all", Config{BeaconPort: port, GossipConnect: hub.Endpoints()}, true},
	} {
		t.Run(way.name, func(t *testing.T) {
			var all []*Node
			cluster := map[ID]string{}
			for _, name := range []string{"A", "B", "A", "B", ""} {
				cfg := way.cfg
				cfg.Interface, cfg.Cluster, cfg.Name = "lo", name, "one of "+name
				for _, n := range all {
					if way.peer {
						cfg.Peers = append(cfg.Peers, n.Endpoints()[0])
					}
				}
				n := startReal(t, cfg)
				all, cluster[n.ID()] = append(all, n), name
			}
			may := func(a, b *Node) bool {
				ca, cb := cluster[a.ID()], cluster[b.ID()]
				return a != b && (ca == cb || ca == "" || cb == "")
			}
			for _, a := range all {
				for _, b := range all {
					if may(a, b) {
						check.Eventually(t, "met", func() bool { _, met := a.Peer(b.ID()); return met })
					}
				}
			}
			check.Eventually(t, "somebody of another cluster turned away", func() bool {
				turned := uint64(0)
				for _, n := range all {
					turned += n.Stats().OtherCluster
				}
				return turned >= 4 // each node of one cluster was refused by each of the other
			})
			for _, a := range all {
				for _, p := range a.Peers() {
					if to := cluster[p.ID]; to != "" && cluster[a.ID()] != "" && to != cluster[a.ID()] {
						t.Errorf("one of %q has met one of %q", cluster[a.ID()], to)
					}
				}
			}
		})
	}
}
