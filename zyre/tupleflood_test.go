//go:build !race

package zyre

import (
	"context"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/gossip"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/node"
)

// Nodes must connect during the flood, so the tests run without the race detector.

const (
	floodSize = 1_000_000 // tuples of a flood
	// floodMemory is how much memory a flood may cost the process, in bytes, including
	// its sender and the other nodes.
	floodMemory = 128 << 20
)

// flapOf returns a tuple with the same key and another value for each n.
func flapOf(n int) *gossip.Msg {
	id := ID{0xF}
	return &gossip.Msg{Kind: gossip.KindPublish, Key: id.String(), Value: fmt.Sprintf("tcp://127.0.0.1:1|%040d", n)}
}

// flood publishes a million tuples as fast as the other end accepts them.
func (r *rawGossip) flood(t *testing.T, tuple func(int) *gossip.Msg) {
	late := time.After(2 * floodTimeout)
	for i := range floodSize {
		r.queue(tuple(i))
		if i%500 != 499 {
			continue
		}
		for r.Flush(); ; {
			if n, _ := r.Queued(); n < 1000 {
				break
			}
			select {
			case <-r.took:
			case <-r.end:
				t.Errorf("the other end has hung up after %d tuples", i)
				return
			case <-late:
				t.Errorf("the other end has not taken more than %d tuples", i)
				return
			}
		}
	}
}

// eachWay runs a test with tuples of a million nodes, and with a million values of one
// tuple.
func eachWay(t *testing.T, test func(t *testing.T, tuple func(int) *gossip.Msg)) {
	long.Only(t)
	t.Run("distinct", func(t *testing.T) { test(t, tupleOf) })
	t.Run("flapping", func(t *testing.T) { test(t, flapOf) })
}

// flooded returns the configuration of a node in a flood.
func flooded(cfg Config) Config {
	cfg.Interface, cfg.BeaconPort = "lo", -1
	return cfg
}

// served starts nodes that connect to alice through the hubs, one after the other, until the flood
// is over. It returns their number.
func served(t *testing.T, alice *Node, hubs []string, over <-chan struct{}) (times int) {
	for {
		visit(t, alice, hubs)
		times++
		select {
		case <-over:
			return times
		default:
		}
	}
}

// visit starts a node that connects to alice through the hubs, and closes it. It does not use
// startReal, whose cleanup would keep each node's thousands of hints in memory until the test ends.
func visit(t *testing.T, alice *Node, hubs []string) {
	bob, err := Start(t.Context(), flooded(Config{GossipConnect: hubs}))
	send(t, err)
	defer func() { send(t, bob.Close(t.Context())) }()
	ctx, cancel := context.WithTimeout(t.Context(), floodTimeout)
	defer cancel()
	send(t, bob.WaitFor(ctx, func() bool { _, met := bob.Peer(alice.ID()); return met }))
	send(t, alice.WaitFor(ctx, func() bool { _, met := alice.Peer(bob.ID()); return met }))
	roundTrip(t, bob, alice)
}

// A leaf that floods a hub costs it bounded memory and time. The other leaves do not
// notice.
func TestTupleFloodOfAHub(t *testing.T) {
	eachWay(t, func(t *testing.T, tuple func(int) *gossip.Msg) {
		hub, err := ServeGossip(t.Context(), Config{Interface: "lo", GossipBind: []string{"tcp://127.0.0.1:*"}}, func(GossipFind) {})
		send(t, err)
		defer hub.Close(t.Context())
		alice := startReal(t, flooded(Config{GossipConnect: hub.Endpoints()}))
		bad := dialHub(t, hub.Endpoints()[0])
		bad.settle(t)
		watchFlood(t, alice, hub.Endpoints(), func() { bad.flood(t, tuple); bad.settle(t) }, func() GossipStats { return hub.Stats().GossipStats })
	})
}

func TestTupleFloodOfANodeThatIsAHub(t *testing.T) {
	eachWay(t, func(t *testing.T, tuple func(int) *gossip.Msg) {
		alice := startReal(t, flooded(Config{GossipBind: []string{"tcp://127.0.0.1:*"}}))
		bad := dialHub(t, alice.GossipEndpoints()[0])
		bad.settle(t)
		watchFlood(t, alice, alice.GossipEndpoints(), func() { bad.flood(t, tuple); bad.settle(t) }, func() GossipStats { return alice.Stats().Gossip })
	})
}

// If one hub of a node floods it, it still connects to nodes through the other hub.
func TestTupleFloodOfALeaf(t *testing.T) {
	eachWay(t, func(t *testing.T, tuple func(int) *gossip.Msg) {
		leaves := make(chan *rawGossip, 16)
		bad, err := link.Listen(t.Context(), "127.0.0.1:0", link.Config{Socket: link.Router, Accept: []link.SocketType{link.Dealer}},
			func(c *link.Conn) { leaves <- newRawGossip(c) })
		send(t, err)
		defer bad.Close()
		hub, err := ServeGossip(t.Context(), Config{Interface: "lo", GossipBind: []string{"tcp://127.0.0.1:*"}}, nil)
		send(t, err)
		defer hub.Close(t.Context())
		alice := startReal(t, flooded(Config{GossipConnect: append(hub.Endpoints(), "tcp://"+bad.Addr().String())}))
		r := <-leaves
		defer func() { r.Close(); <-r.end }()
		watchFlood(t, alice, hub.Endpoints(), func() { r.flood(t, tuple) }, func() GossipStats { return alice.Stats().Gossip })
	})
}

// wastedDial reports whether a node has found out that a hint was false. Until then, it has no room
// for another hint.
func wastedDial(n *Node) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.ContainsFunc(n.mu.engine.Known(), func(k node.Known) bool { return k.Attempt.Failed != "" })
}

// watchFlood floods a hub or node, and checks its counters and whether alice still connects to
// others.
func watchFlood(t *testing.T, alice *Node, hubs []string, flood func(), stats func() GossipStats) {
	t.Helper()
	defer debug.SetGCPercent(debug.SetGCPercent(100)) // memory includes garbage
	before, began, over := memory(), time.Now(), make(chan struct{})
	was := stats()
	go func() {
		defer close(over)
		flood()
		for late := time.After(floodTimeout); stats().Received-was.Received < floodSize; {
			select {
			case <-time.After(10 * time.Millisecond):
			case <-late:
				t.Errorf("%d tuples read of %d", stats().Received-was.Received, floodSize)
				return
			}
		}
	}()
	check.Eventually(t, "a dial of a false hint", func() bool { return wastedDial(alice) })
	times := served(t, alice, hubs, over)
	s, grown := stats(), memory()-before
	t.Logf("%v; %d nodes met alice meanwhile; %d KiB more memory; %+v", time.Since(began).Round(time.Millisecond), times, grown>>10, s)
	distinct := !strings.HasSuffix(t.Name(), "flapping")
	switch {
	case grown > floodMemory:
		t.Errorf("%d KiB more memory", grown>>10)
	case s.Tuples+s.Hidden+s.Dead > gossip.DefaultTuples, !distinct && s.Tuples+s.Hidden > 64:
		t.Errorf("too many tuples are known: %+v", s)
	case s.Ignored-was.Ignored < floodSize-gossip.DefaultTuples-100*uint64(time.Since(began).Seconds()+1):
		t.Errorf("%d ignored of %d", s.Ignored-was.Ignored, floodSize)
	}
}
