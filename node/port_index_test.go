package node

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// The ports of peers that have left are forgotten, and those of present peers are not, even
// while a session waits for a new connection.
func TestStalePortsAreForgotten(t *testing.T) {
	e, id := engineWithPeer(t, 2, Limits{}, 1)
	e.peers.get(id).addrs.beacons = nil // its port is known only from the mailbox
	other := zre.ID{7}
	for _, broken := range []bool{false, true} {
		if broken {
			var fx Effects
			e.Step(mono.Time(1), &Lost{Link: 1, Why: "reset"}, &fx)
			if p := e.peers.get(id); p.session != sessionResuming {
				t.Fatalf("the session does not wait:\n%s", &fx)
			}
		}
		for port := range uint16(1000) {
			e.ports.note(10_000+port, other)
		}
		e.ports.prune(e.peers.sorted, e.statics)
		if n := len(e.ports); n > 2 {
			t.Errorf("%d ports are known of one peer", n)
		}
		if e.ports.free(7, other) || !e.ports.free(7, id) {
			t.Errorf("broken: %v: the peer's port is forgotten", broken)
		}
	}
}

func TestRemovingAPeerForgetsStalePorts(t *testing.T) {
	c := newCrowdAround(t, Config{})
	const visitors = 2 * maxStalePorts
	for range visitors {
		in := c.enter(honestUser, zre.Hello{})
		c.step(&Read{Link: in.Link, Msgs: []zre.Msg{{Kind: zre.KindGoodbye, Seq: 2}}})
	}
	if n := len(c.e.ports); n > maxStalePorts {
		t.Errorf("%d ports are kept after %d peers have left, want at most %d", n, visitors, maxStalePorts)
	}
}

// A missing entry would let this node dial an address that it already has a connection to.
func TestPruningKeepsThePortsOfAllConnections(t *testing.T) {
	p := directPeer(1) // connected to port 7, which is not among its endpoints
	p.replacement = &mailbox{endpoints: []zre.Endpoint{{Host: "10.0.0.1", Port: 8}}}
	static := &staticEndpoint{mailbox: &mailbox{endpoints: []zre.Endpoint{{Host: "10.0.0.2", Port: 9}}}}
	other := zre.ID{7}
	ports := portIndex{}
	for port := range uint16(1000) {
		ports.note(10_000+port, other)
	}
	ports.prune([]*peer{p}, staticTable{static})
	for port, user := range map[uint16]string{7: "an open mailbox", 8: "a replacement", 9: "a static endpoint"} {
		if ports.free(port, other) {
			t.Errorf("the port of %s is forgotten", user)
		}
	}
}
