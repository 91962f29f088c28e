package zyre

import (
	"io"
	"net"
	"sync/atomic"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

// forward relays TCP connections to a node, and counts them.
func forward(t *testing.T, n *Node) (port uint16, conns *atomic.Int64) {
	t.Helper()
	nl, err := net.Listen("tcp", "127.0.0.1:0")
	send(t, err)
	t.Cleanup(func() { _ = nl.Close() })
	conns = &atomic.Int64{}
	go func() {
		for {
			in, err := nl.Accept()
			if err != nil {
				return
			}
			conns.Add(1)
			out, err := net.Dial("tcp", n.inbox.Addr().String())
			if err != nil {
				_ = in.Close()
				continue
			}
			go func() { _, _ = io.Copy(out, in); _ = out.Close() }()
			go func() { _, _ = io.Copy(in, out); _ = in.Close() }()
		}
	}()
	return uint16(nl.Addr().(*net.TCPAddr).Port), conns
}

// Anybody can send a beacon with the ID and key of a member. If it leads to a relay, the
// other members keep their working connection.
func TestReplayedBeaconCausesNoMigration(t *testing.T) {
	cfg := loopbackConfig(t)
	cfg.Security = &Security{Allow: AllowAny}
	alice, bob := pair(t, cfg)
	port, conns := forward(t, bob)
	key := [32]byte(bob.auth.cert.PublicKey())
	for range 5 {
		before := alice.Peers()[0].RTT
		beaconHandler{alice}.Heard(packetFrom(bob, zre.Beacon{ID: bob.ID(), Port: port, Secure: true, Key: key}))
		port++ // no node listens at the other ports, and each is new
		check.Eventually(t, "a PING answered", func() bool { p := alice.Peers(); return len(p) == 1 && p[0].RTT != before })
		send(t, bob.Whisper(t.Context(), alice.ID(), []byte("here")))
		for ev, err := range alice.Events(t.Context()) {
			send(t, err)
			if ev.Kind == Exit {
				t.Fatalf("EXIT %s", ev.Reason)
			}
			if ev.Kind == Whisper {
				break
			}
		}
	}
	if n := conns.Load(); n > 0 {
		t.Errorf("%d connections through the relay", n)
	}
}
