//go:build interop

package interop

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// zgossip is a process that runs CZMQ's zgossip.
type zgossip struct{ *program }

// startZgossip starts a zgossip on a host.
func startZgossip(t *testing.T, h host) *zgossip {
	t.Helper()
	needHosts(t)
	return &zgossip{startProgram(t, h, ".", compile(t, "czmq/gossip.c", "-lczmq", "-lzmq"))}
}

// bind makes z a hub on h. Port "*" takes a free port.
func (z *zgossip) bind(h host, port string) (endpoint string) {
	z.t.Helper()
	z.do("bind", "endpoint", "tcp://"+h.addr()+":"+port)
	return "tcp://" + h.addr() + ":" + z.await(within(z.t, stepTimeout), "bound").Endpoint
}

// delivered waits for a tuple. An empty value means that the node has left.
func (z *zgossip) delivered(ctx context.Context, key, value string) {
	z.t.Helper()
	z.await(ctx, "deliver", func(e *programEvent) bool { return e.Peer == key && e.Endpoint == value })
}

// deliveredToLeaf is like delivered, but for a leaf. A CZMQ hub forgets leaves that are silent
// for a second, CZMQ's own ones too, so the leaf publishes something until the tuple arrives.
func (z *zgossip) deliveredToLeaf(ctx context.Context, key, value string) {
	z.t.Helper()
	talk := time.NewTicker(300 * time.Millisecond)
	defer talk.Stop()
	matches := func(e *programEvent) bool { return e.Event == "deliver" && e.Peer == key && e.Endpoint == value }
	for said := 0; z.events.count(matches) == 0 && ctx.Err() == nil; said++ {
		z.do("publish", "key", "still there", "value", fmt.Sprint(said))
		select {
		case <-talk.C:
		case <-ctx.Done():
		}
	}
	z.delivered(ctx, key, value)
}

// gossipHub is a hub of this project, or a leaf that publishes nothing.
type gossipHub struct {
	*zyre.GossipHub
	t     *testing.T
	finds *transcript[zyre.GossipFind]
}

func startGossipHub(t *testing.T, cfg zyre.Config) *gossipHub {
	t.Helper()
	needHosts(t)
	h := &gossipHub{t: t, finds: newTranscript[zyre.GossipFind]()}
	cfg.Logger = slog.New(slog.NewTextHandler(t.Output(), nil))
	hub, err := zyre.ServeGossip(within(t, stepTimeout), cfg, h.finds.add)
	if err != nil {
		t.Fatal(err)
	}
	h.GossipHub = hub
	t.Cleanup(func() {
		if err := hub.Close(context.Background()); err != nil {
			t.Errorf("close: %v", err)
		}
	})
	return h
}

// found waits until the hub learns of a node, or that the node has left.
func (h *gossipHub) found(ctx context.Context, id zyre.ID, gone bool) time.Time {
	h.t.Helper()
	_, at, err := h.finds.take(ctx, func(f *zyre.GossipFind) bool { return f.ID == id && f.Gone == gone })
	if err != nil {
		h.t.Fatalf("not told of %s, gone: %v: %v; it has %v", id, gone, err, h.Tuples())
	}
	return at
}

// gossipOnly returns the configuration of a node without beacons.
func gossipOnly(hubs ...string) zyre.Config {
	return zyre.Config{BeaconPort: -1, GossipConnect: hubs}
}

// tupleID returns the ID of a node that doesn't exist. Its endpoint refuses connections.
func tupleID(n byte) (id zyre.ID, value string) {
	return zyre.ID{0xD, n}, fmt.Sprintf("tcp://%s:%d", there.addr(), n)
}

func TestOurNodesConnectThroughACZMQHub(t *testing.T) {
	z := startZgossip(t, there)
	hub := z.bind(there, "*")
	one, two := startOurs(t, gossipOnly(hub)), startOurs(t, gossipOnly(hub))
	ctx := within(t, stepTimeout)
	one.await(ctx, zyre.Enter, two.ID())
	two.await(ctx, zyre.Enter, one.ID())
	z.delivered(ctx, one.ID().String(), one.Endpoints()[0])
	three := startOurs(t, gossipOnly(hub))
	three.await(ctx, zyre.Enter, one.ID())
	three.await(ctx, zyre.Enter, two.ID())

	// A CZMQ hub never deletes a tuple. It learns that the node has left, and new leaves learn
	// that too.
	one.close()
	three.await(ctx, zyre.Exit, one.ID())
	z.delivered(ctx, one.ID().String(), "")
	newcomer := startZgossip(t, here)
	newcomer.do("connect", "endpoint", hub)
	newcomer.delivered(ctx, one.ID().String(), "")
	newcomer.delivered(ctx, two.ID().String(), two.Endpoints()[0])
	four := startOurs(t, gossipOnly(hub))
	four.await(ctx, zyre.Enter, two.ID())
	four.await(ctx, zyre.Enter, three.ID())
	four.refute(zyre.Enter, one.ID())
}

// A CZMQ hub forgets a leaf that is silent for a second.
func TestOurIdleLeafReceivesUpdates(t *testing.T) {
	z, other := startZgossip(t, there), startZgossip(t, there)
	hub := z.bind(there, "*")
	leaf := startGossipHub(t, zyre.Config{GossipConnect: []string{hub}})
	node := startOurs(t, gossipOnly(hub))
	z.delivered(within(t, stepTimeout), node.ID().String(), node.Endpoints()[0])
	pause(t, 5*time.Second)
	id, value := tupleID(1)
	other.do("connect", "endpoint", hub)
	other.do("publish", "key", id.String(), "value", value)
	leaf.found(within(t, 8*time.Second), id, false) // less than the time until the leaf repeats its HELLO
}

// A suspended hub has forgotten its leaves when it resumes. They must still learn what was
// published since.
func TestACZMQHubThatForgotItsLeaves(t *testing.T) {
	z, other := startZgossip(t, there), startZgossip(t, there)
	hub := z.bind(there, "*")
	leaf := startGossipHub(t, zyre.Config{GossipConnect: []string{hub}})
	one := startOurs(t, gossipOnly(hub))
	z.delivered(within(t, stepTimeout), one.ID().String(), one.Endpoints()[0])
	for _, sig := range []os.Signal{syscall.SIGSTOP, syscall.SIGCONT} {
		if err := z.cmd.Process.Signal(sig); err != nil {
			t.Fatal(err)
		}
		pause(t, 2*time.Second)
	}
	id, value := tupleID(1)
	other.do("connect", "endpoint", hub)
	other.do("publish", "key", id.String(), "value", value)
	ctx := within(t, stepTimeout)
	leaf.found(ctx, id, false)
	two := startOurs(t, gossipOnly(hub))
	two.await(ctx, zyre.Enter, one.ID())
}

func TestCZMQLeavesAtOurHub(t *testing.T) {
	us := startGossipHub(t, zyre.Config{Interface: iface, GossipBind: []string{"tcp://*:*"}})
	hub := strings.Replace(us.Endpoints()[0], "*", here.addr(), 1)
	one, two := startZgossip(t, there), startZgossip(t, there)
	first, value := tupleID(1)
	one.do("connect", "endpoint", hub)
	one.do("publish", "key", first.String(), "value", value)
	ctx := within(t, stepTimeout)
	us.found(ctx, first, false)
	two.do("connect", "endpoint", hub)
	two.delivered(ctx, first.String(), value)

	// CZMQ leaves never send PING. Our hub keeps them anyway.
	pause(t, 5*time.Second)
	second, value := tupleID(2)
	two.do("publish", "key", second.String(), "value", value)
	us.found(within(t, stepTimeout), second, false)
	one.delivered(within(t, stepTimeout), second.String(), value)

	// After a leaf was killed, the hub removes its node, and new leaves don't learn of it.
	one.kill()
	killed := time.Now()
	gone := us.found(within(t, stepTimeout), first, true)
	t.Logf("forgotten %v after it was killed", gone.Sub(killed).Round(time.Millisecond))
	three := startZgossip(t, there)
	three.do("connect", "endpoint", hub)
	three.delivered(within(t, stepTimeout), second.String(), value)
	three.refuteFor(time.Second, "deliver")
}

func TestACZMQHubRestarts(t *testing.T) {
	z := startZgossip(t, there)
	hub := z.bind(there, "*")
	one, two := startOurs(t, gossipOnly(hub)), startOurs(t, gossipOnly(hub))
	ctx := within(t, stepTimeout)
	one.await(ctx, zyre.Enter, two.ID())
	two.await(ctx, zyre.Enter, one.ID())
	z.kill()
	again := startZgossip(t, there)
	again.bind(there, portOf(t, hub))
	three := startOurs(t, gossipOnly(hub))
	three.await(ctx, zyre.Enter, one.ID())
	three.await(ctx, zyre.Enter, two.ID())
	again.delivered(ctx, one.ID().String(), one.Endpoints()[0])
	one.refute(zyre.Exit, two.ID())
}

func TestOurHubRestartsUnderCZMQLeaves(t *testing.T) {
	us := startGossipHub(t, zyre.Config{GossipBind: []string{"tcp://" + here.addr() + ":*"}})
	hub := us.Endpoints()[0]
	one, two := startZgossip(t, there), startZgossip(t, there)
	first, value := tupleID(1)
	one.do("connect", "endpoint", hub)
	one.do("publish", "key", first.String(), "value", value)
	ctx := within(t, stepTimeout)
	us.found(ctx, first, false)
	if err := us.Close(ctx); err != nil {
		t.Fatal(err)
	}
	us = startGossipHub(t, zyre.Config{GossipBind: []string{hub}})
	us.found(ctx, first, false)
	two.do("connect", "endpoint", hub)
	two.delivered(ctx, first.String(), value)
}

// A hub of each kind: our node is connected to one and CZMQ's leaf to the other.
func TestHubsOfBothKindsExchangeTuples(t *testing.T) {
	z, leaf := startZgossip(t, there), startZgossip(t, there)
	theirs := z.bind(there, "*")
	us := startGossipHub(t, zyre.Config{
		GossipBind: []string{"tcp://" + here.addr() + ":*"}, GossipConnect: []string{theirs},
	})
	node := startOurs(t, gossipOnly(us.Endpoints()[0]))
	leaf.do("connect", "endpoint", theirs)
	ctx := within(t, stepTimeout)
	leaf.deliveredToLeaf(ctx, node.ID().String(), node.Endpoints()[0])
	id, value := tupleID(1)
	leaf.do("publish", "key", id.String(), "value", value)
	us.found(ctx, id, false)
	node.close()
	leaf.deliveredToLeaf(ctx, node.ID().String(), "")
	us.found(ctx, node.ID(), true)
}

// One node uses only beacons, one only gossip, and one both. C nodes can't use both.
func TestBeaconAndGossipNodesConnect(t *testing.T) {
	needHosts(t)
	both := startOurs(t, zyre.Config{GossipBind: []string{"tcp://" + here.addr() + ":*"}})
	z := loadZyreJS(t, there).start(nil) // beacons only
	ctx := within(t, stepTimeout)
	met(ctx, both, z)
	rumour := startOurs(t, gossipOnly(both.GossipEndpoints()...))
	rumour.await(ctx, zyre.Enter, both.ID())
	rumour.await(ctx, zyre.Enter, z.id)
}

// The network fails for longer than Expired and recovers.
func TestGossipMeshAfterAnOutage(t *testing.T) {
	z := startZgossip(t, there)
	hub := z.bind(there, "*")
	us := startOurs(t, zyre.Config{BeaconPort: -1, GossipConnect: []string{hub}, Evasive: time.Second, Expired: 4 * time.Second})
	far := startChildOn(t, there, childConfig{Gossip: []string{hub}, Evasive: time.Second, Expired: 4 * time.Second})
	farID, err := zyre.ParseID(far.up.Peer)
	if err != nil {
		t.Fatal(err)
	}
	ctx := within(t, longStepTimeout)
	us.await(ctx, zyre.Enter, farID)
	restore := cut(t)
	us.await(ctx, zyre.Exit, farID)
	pause(t, 5*time.Second)
	restore()
	restoredAt := time.Now()
	_, at := us.await(ctx, zyre.Enter, farID)
	t.Logf("met again %v after the cut", at.Sub(restoredAt).Round(time.Millisecond))
	if took := at.Sub(restoredAt); took > 15*time.Second {
		t.Errorf("met again only after %v", took)
	}
}

// pause sleeps for a period in which nothing must happen, or nothing can be observed.
func pause(t *testing.T, d time.Duration) {
	t.Helper()
	<-within(t, d).Done()
}
