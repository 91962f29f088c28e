package node

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/mono"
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
