package zyre_test

import (
	"context"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestLeavesOfOneHubReconnectAfterAnyTime(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		lan.Host("hub", func(ctx context.Context, _ string) error {
			hub, err := zyre.ServeGossip(ctx, zyre.Config{GossipBind: []string{"tcp://*:7000"}}, nil)
			if err != nil {
				return err
			}
			<-ctx.Done()
			return hub.Close(ctx)
		})
		nodes := make(chan *zyre.Node, 2)
		leaf := func(ctx context.Context, _ string) error {
			n, err := zyre.Start(ctx, zyre.Config{BeaconPort: -1, GossipConnect: []string{"tcp://hub:7000"}, Discard: true})
			if err != nil {
				return err
			}
			nodes <- n
			<-ctx.Done()
			return n.Close(ctx)
		}
		ann, bob := lan.Host("ann", leaf), lan.Host("bob", leaf)
		node := <-nodes
		for _, apart := range long.Pick([]time.Duration{0, 16 * time.Minute}, []time.Duration{0, 10 * time.Minute, 16 * time.Minute, time.Hour}) {
			lan.Cut(ann, bob)
			lan.Cut(bob, ann)
			time.Sleep(apart)
			lan.Heal()
			time.Sleep(time.Minute)
			if len(node.Peers()) != 1 {
				t.Fatalf("a minute after a cut of %v, the nodes have not met", apart)
			}
		}
		bob.PowerOff()
		time.Sleep(20 * time.Minute)
		if st := node.Stats().Gossip; st.Tuples != 0 {
			t.Errorf("a node that its hub has lost is still known: %+v", st)
		}
	})
}
