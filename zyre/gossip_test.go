package zyre

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/gossip"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// hub starts a node without beacons that is a hub, and returns its endpoints for other
// nodes.
func (l *lan) hub(t *testing.T, cfg Config) (*Node, []string) {
	t.Helper()
	cfg.BeaconPort, cfg.GossipBind = -1, []string{"tcp://*:5670"}
	n := l.start(t, cfg)
	return n, []string{strings.Replace(n.GossipEndpoints()[0], "*", n.inbox.(*memInbox).at.Addr().String(), 1)}
}

// tuples returns the tuples of a node's relay that have this state.
func tuples(n *Node, state gossip.State) map[ID]string {
	found := map[ID]string{}
	for _, t := range n.gossip.relay.Tuples() {
		if id, err := ParseID(t.Key); err == nil && t.State == state {
			found[id] = t.Value
		}
	}
	return found
}

// joins waits until newcomer has connected to all the others.
func joins(t *testing.T, newcomer *Node, others ...*Node) {
	t.Helper()
	for _, n := range others {
		awaitEvent(t, n, Enter, newcomer)
	}
	missing := len(others)
	until(t, newcomer, "ENTER of all others", func(ev *Event) bool {
		if ev.Kind == Enter {
			missing--
		}
		return missing == 0
	})
}

// quiet fails the test if n gets an event within d.
func quiet(t *testing.T, n *Node, d time.Duration) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), d)
	defer cancel()
	if ev, err := n.Recv(ctx); err == nil {
		t.Errorf("%s got %s", n.Name(), &ev)
	}
}

func TestGossipOnlyNodesConnect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice, hubs := l.hub(t, Config{Name: "alice"})
		bob := l.start(t, Config{Name: "bob", BeaconPort: -1, GossipConnect: hubs})
		awaitConnected(t, alice, bob)
		began := time.Now()
		carol := l.start(t, Config{Name: "carol", BeaconPort: -1, GossipConnect: hubs})
		joins(t, carol, alice, bob)
		if took := time.Since(began); took > 100*time.Millisecond {
			t.Errorf("met after %s on a perfect network", took)
		}
		send(t, carol.Whisper(t.Context(), bob.ID(), []byte("hi")))
		awaitEvent(t, bob, Whisper, carol)
		// Nothing more happens.
		for _, n := range []*Node{alice, bob, carol} {
			quiet(t, n, time.Minute)
		}
		if s := bob.Stats(); s.Gossip.Hubs != 1 || s.Gossip.Tuples != 2 || s.Connections != 4 {
			t.Errorf("bob has %+v", s)
		}
		if s := alice.Stats(); s.Gossip.Leaves != 2 || s.Gossip.Tuples != 2 {
			t.Errorf("alice has %+v", s)
		}
	})
}

// A node that uses both beacons and gossip lets the others discover each other. In C, a node uses
// either.
func TestBeaconOnlyAndGossipOnlyNodesConnect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		both := l.start(t, Config{Name: "both", GossipBind: []string{"tcp://*:5670"}})
		hubs := []string{"tcp://10.0.0.1:5670"}
		beacon := l.start(t, Config{Name: "beacon"})
		rumour := l.start(t, Config{Name: "rumour", BeaconPort: -1, GossipConnect: hubs})
		awaitConnected(t, both, beacon, rumour)
		send(t, beacon.Close(t.Context()))
		awaitEvent(t, rumour, Exit, beacon)
		awaitEvent(t, both, Exit, beacon)
		synctest.Wait()
		if shown := tuples(both, gossip.Shown); len(shown) != 2 || shown[beacon.ID()] != "" {
			t.Errorf("the hub still tells of %v", shown)
		}
	})
}

// A hub does not announce a node that has left or crashed to new nodes.
func TestHubDoesNotAnnounceDeadNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice, hubs := l.hub(t, Config{Name: "alice"})
		bob := l.start(t, Config{Name: "bob", BeaconPort: -1, GossipConnect: hubs})
		carol := l.start(t, Config{Name: "carol", BeaconPort: -1, GossipConnect: hubs})
		awaitConnected(t, alice, bob, carol)
		send(t, bob.Close(t.Context()))
		if exit := awaitEvent(t, alice, Exit, bob); exit.Reason != ReasonGoodbye {
			t.Errorf("EXIT is %s", &exit)
		}
		l.kill(carol)
		if exit := awaitEvent(t, alice, Exit, carol); exit.Reason != ReasonRefused {
			t.Errorf("EXIT is %s", &exit)
		}
		dave := l.start(t, Config{Name: "dave", BeaconPort: -1, GossipConnect: hubs})
		joins(t, dave, alice)
		quiet(t, dave, time.Minute)
		if s := dave.Stats(); s.Gossip.Tuples != 1 || s.Connections != 2 {
			t.Errorf("dave has %+v", s)
		}
	})
}

// A node restarts at the same endpoint with another ID: a new node sees one ENTER.
func TestRestartOnTheSameEndpoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice, hubs := l.hub(t, Config{Name: "alice"})
		host := l.host()
		cfg := Config{Name: "bob", BeaconPort: -1, GossipConnect: hubs, Listen: "41000"}
		bob, err := start(t.Context(), cfg, host)
		send(t, err)
		awaitConnected(t, alice, bob)
		l.kill(bob)
		again, err := start(t.Context(), cfg, &memHost{lan: l, addr: host.addr})
		send(t, err)
		defer again.Close(t.Context())
		awaitEvent(t, alice, Exit, bob)
		awaitEvent(t, alice, Enter, again)
		carol := l.start(t, Config{Name: "carol", BeaconPort: -1, GossipConnect: hubs})
		joins(t, carol, alice, again)
		quiet(t, carol, time.Minute)
		send(t, bob.Close(t.Context()))
	})
}

// A node restarts with the same ID and endpoint while hubs still remember that it left:
// they accept it.
func TestRestartWithTheSameID(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice, hubs := l.hub(t, Config{Name: "alice"})
		host := l.host()
		cfg := Config{Name: "bob", ID: ID{0xB}, BeaconPort: -1, GossipConnect: hubs, Listen: "41000"}
		bob, err := start(t.Context(), cfg, host)
		send(t, err)
		awaitConnected(t, alice, bob)
		send(t, bob.Close(t.Context()))
		awaitEvent(t, alice, Exit, bob)
		bob, err = start(t.Context(), cfg, host)
		send(t, err)
		defer bob.Close(t.Context())
		awaitEvent(t, alice, Enter, bob)
		carol := l.start(t, Config{Name: "carol", BeaconPort: -1, GossipConnect: hubs})
		joins(t, carol, alice, bob)
		quiet(t, carol, time.Minute)
		if shown := tuples(alice, gossip.Shown); len(shown) != 3 {
			t.Errorf("the hub tells of %v", shown)
		}
	})
}

// The hub crashes and another takes its place: sessions continue, and new nodes connect to all
// others.
func TestHubRestarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice, hubs := l.hub(t, Config{Name: "alice"})
		host := &memHost{lan: l, addr: alice.inbox.(*memInbox).at.Addr(), last: 7}
		bob := l.start(t, Config{Name: "bob", BeaconPort: -1, GossipConnect: hubs})
		carol := l.start(t, Config{Name: "carol", BeaconPort: -1, GossipConnect: hubs})
		awaitConnected(t, alice, bob, carol)
		send(t, alice.Close(t.Context()))
		awaitEvent(t, bob, Exit, alice)
		awaitEvent(t, carol, Exit, alice)
		quiet(t, bob, time.Minute)
		began := time.Now()
		again, err := start(t.Context(), Config{Name: "again", BeaconPort: -1, GossipBind: []string{"tcp://*:5670"}}, host)
		send(t, err)
		defer again.Close(t.Context())
		joins(t, again, bob, carol)
		if took := time.Since(began); took > 3*time.Second {
			t.Errorf("met again after %s", took)
		}
		dave := l.start(t, Config{Name: "dave", BeaconPort: -1, GossipConnect: hubs})
		joins(t, dave, again, bob, carol)
		quiet(t, dave, time.Minute)
	})
}

// All connections break, as when a switch is replaced.
func TestGossipMeshSurvivesBrokenConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice, hubs := l.hub(t, Config{Name: "alice"})
		bob := l.start(t, Config{Name: "bob", BeaconPort: -1, GossipConnect: hubs})
		carol := l.start(t, Config{Name: "carol", BeaconPort: -1, GossipConnect: hubs})
		all := []*Node{alice, bob, carol}
		awaitConnected(t, all...)
		for range 5 {
			l.unplug()
			began := time.Now()
			check.Eventually(t, "all connected", func() bool {
				synctest.Wait()
				for _, n := range all {
					if s := n.Stats(); s.Peers != 2 || s.Gossip.Hubs+s.Gossip.Leaves == 0 {
						<-time.After(10 * time.Millisecond)
						return false
					}
				}
				return true
			})
			if took := time.Since(began); took > 3*time.Second {
				t.Errorf("connected again after %s", took)
			}
			<-time.After(10 * time.Second)
		}
		dave := l.start(t, Config{Name: "dave", BeaconPort: -1, GossipConnect: hubs})
		joins(t, dave, alice, bob, carol)
	})
}

// A tuple of a missing node is dialed for Expired, then with exponential backoff. The application
// gets no event.
func TestDeadTuplesStopBeingDialed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice, _ := l.hub(t, Config{Name: "alice", Expired: 10 * time.Second})
		relay := gossipHandler{alice}
		relay.Found(gossip.Find{Hint: gossip.Hint{ID: ID{0xD}, Endpoint: zre.Endpoint{Host: "10.0.0.99", Port: 1}}})
		synctest.Wait()
		if s := alice.Stats(); s.Connections > 1 {
			t.Errorf("%+v", s)
		}
		quiet(t, alice, time.Minute)
		if s := alice.Stats(); s.Connections != 0 {
			t.Errorf("still dialling after a minute: %+v", s)
		}
	})
}

// Many tuples of missing nodes do not keep a node from connecting to real ones.
func TestTupleFlood(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice, hubs := l.hub(t, Config{Name: "alice", Expired: 10 * time.Second, Limits: Limits{Peers: 400}})
		flood := gossipHandler{alice}
		for i := range 10_000 {
			flood.Found(gossip.Find{Hint: gossip.Hint{
				ID:       ID{0xD, byte(i >> 8), byte(i)},
				Endpoint: zre.Endpoint{Host: fmt.Sprintf("10.1.%d.%d", i>>8, i&255), Port: 1},
			}})
		}
		bob := l.start(t, Config{Name: "bob", BeaconPort: -1, GossipConnect: hubs})
		awaitConnected(t, alice, bob)
		<-time.After(time.Minute)
		if s := alice.Stats(); s.Peers != 1 || s.Connections != 2 {
			t.Errorf("%+v", s)
		}
	})
}

// A tuple has room for one endpoint: the address of the connection to the hub, or that of
// Advertise.
func TestPublishedEndpoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice, hubs := l.hub(t, Config{Name: "alice"})
		bob := l.start(t, Config{Name: "bob", BeaconPort: -1, GossipConnect: hubs, Advertise: []string{"tcp://bob.example:7"}})
		<-time.After(time.Second)
		if v := tuples(alice, gossip.Shown)[bob.ID()]; v != "tcp://bob.example:7" {
			t.Errorf("bob is said to be at %q", v)
		}
		if v := tuples(bob, gossip.Shown)[alice.ID()]; v != alice.Endpoints()[0] {
			t.Errorf("alice is said to be at %q, not at %s", v, alice.Endpoints())
		}
		alice.mu.Lock()
		alice.stepLocked(&node.Addrs{Own: []netip.Prefix{
			netip.MustParsePrefix("fe80::1/64"), netip.MustParsePrefix("192.0.2.1/24"), netip.MustParsePrefix("192.0.2.2/24"),
			netip.MustParsePrefix("127.0.0.1/8"),
		}})
		alice.unlock()
		gossipHandler{alice}.Connected(netip.MustParseAddr("198.51.100.1")) // not an address of alice
		gossipHandler{alice}.Connected(netip.MustParseAddr("127.0.0.1"))    // useless on other hosts
		gossipHandler{alice}.Connected(netip.MustParseAddr("192.0.2.2"))
		gossipHandler{alice}.Connected(netip.MustParseAddr("192.0.2.1")) // the first one stays
		alice.mu.Lock()
		ep := alice.published()
		alice.unlock()
		if ep.Host != "192.0.2.2" {
			t.Errorf("published is %s", ep)
		}
	})
}

// GossipHub lets nodes discover each other, without being their peer.
func TestGossipHub(t *testing.T) {
	finds := make(chan GossipFind, 16)
	h, err := ServeGossip(t.Context(), Config{Interface: "lo", GossipBind: []string{"tcp://*:*"}}, func(f GossipFind) { finds <- f })
	send(t, err)
	defer func() { send(t, h.Close(context.Background())) }()
	cfg := Config{Interface: "lo", BeaconPort: -1, GossipConnect: h.Endpoints()}
	alice, bob := startReal(t, cfg), startReal(t, cfg)
	awaitConnected(t, alice, bob)
	send(t, bob.Close(t.Context()))
	awaitEvent(t, alice, Exit, bob)
	for gone := false; !gone; {
		f := <-finds
		gone = f.Gone && f.ID == bob.ID()
	}
	if tuples := h.Tuples(); len(tuples) != 2 || h.Stats().Dead != 1 {
		t.Errorf("the hub knows %v, %+v", tuples, h.Stats())
	}
	looker, err := ServeGossip(t.Context(), Config{GossipConnect: h.Endpoints()}, func(f GossipFind) { finds <- f })
	send(t, err)
	defer func() { send(t, looker.Close(context.Background())) }()
	if f := <-finds; f.ID != alice.ID() || f.Endpoint.String() != alice.Endpoints()[0] {
		t.Errorf("found %s", &f)
	}
}

func TestGossipHubRequiresAnEndpoint(t *testing.T) {
	if _, err := ServeGossip(t.Context(), Config{}, nil); err == nil || !strings.Contains(err.Error(), "GossipBind") {
		t.Errorf("a hub of nothing: %v", err)
	}
	if _, err := ServeGossip(t.Context(), Config{Interface: "lo", GossipBind: []string{"tcp://192.0.2.1:1"}}, nil); err == nil {
		t.Error("a hub at an address that is not ours")
	}
}
