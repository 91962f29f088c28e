package zyre

import (
	"errors"
	"io"
	"net"
	"net/netip"
	"strconv"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/netif"
	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// signed returns p as the node from would send it to the node to.
func signed(t *testing.T, from, to *Node, p preamble.Preamble) preamble.Preamble {
	t.Helper()
	from.mu.Lock()
	defer from.mu.Unlock()
	if !from.mu.engine.SignPreamble(to.ID(), &p) {
		t.Fatal("the nodes have no session")
	}
	return p
}

// ask sends a preamble to an inbox, and checks that a refusal closes the connection.
func ask(t *testing.T, to *Node, p preamble.Preamble) preamble.Status {
	t.Helper()
	nc, err := net.Dial("tcp", to.inbox.Addr().String())
	send(t, err)
	defer nc.Close()
	send(t, nc.SetDeadline(time.Now().Add(time.Minute)))
	for _, b := range p.Append(nil) { // TCP may split it anywhere
		_, err = nc.Write([]byte{b})
		send(t, err)
	}
	var answer [64 + 1]byte
	_, err = io.ReadFull(nc, answer[:])
	send(t, err)
	status := preamble.Status(answer[64])
	if status != preamble.OK {
		if rest, err := io.ReadAll(nc); err != nil || len(rest) > 0 {
			t.Errorf("after %q: % x, %v, want the end", status, rest, err)
		}
	}
	return status
}

// acceptAll listens through the inbox of n, and closes what it accepts.
func acceptAll(t *testing.T, n *Node, network, address string) (net.Listener, uint16) {
	t.Helper()
	l, err := n.PeerNetwork(ID{}).Listen(network, address)
	send(t, err)
	t.Cleanup(func() { l.Close() })
	go func() {
		for nc, err := l.Accept(); err == nil; nc, err = l.Accept() {
			nc.Close()
		}
	}()
	return l, netif.AddrPort(l.Addr()).Port()
}

func TestABadPreambleClosesOnlyItsConnection(t *testing.T) {
	cfg := loopbackConfig(t)
	cfg.Relay = true
	alice, bob := pair(t, cfg)
	_, port := acceptAll(t, bob, "tcp", "*:0")
	closed, closedPort := acceptAll(t, bob, "tcp", "*:0")
	send(t, closed.Close())
	acceptAll(t, bob, "inbox", "127.0.0.2:9")
	outside, err := net.Listen("tcp", "127.0.0.1:0")
	send(t, err)
	defer outside.Close()

	sign := func(p preamble.Preamble) preamble.Preamble { return signed(t, alice, bob, p) }
	toPort := func(port uint16) preamble.Preamble {
		return sign(preamble.Preamble{Kind: preamble.Listener, Port: port})
	}
	valid := toPort(port)
	changed := toPort(closedPort)
	changed.Port = port
	stranger := preamble.Preamble{Kind: preamble.Listener, From: ID{1}, Port: port, Counter: 1}
	stranger.Sign(0)
	for _, c := range []struct {
		name string
		p    preamble.Preamble
		want preamble.Status
	}{
		{"valid", valid, preamble.OK},
		{"replayed", valid, preamble.Unauthenticated},
		{"modified", changed, preamble.Unauthenticated},
		{"from a stranger", stranger, preamble.Unauthenticated},
		{"reflected", signed(t, bob, alice, valid), preamble.Unauthenticated},
		{"unknown kind", sign(preamble.Preamble{Kind: 99}), preamble.Malformed},
		{"closed listener", toPort(closedPort), preamble.NoListener},
		{"listener on another address", toPort(9), preamble.NoListener},
		{"another program's port", toPort(netif.AddrPort(outside.Addr()).Port()), preamble.NoListener},
		{"relay to an unknown peer", sign(preamble.Preamble{Kind: preamble.Relay, Peer: ID{1}}), preamble.UnknownPeer},
		{"callback that nobody wants", sign(preamble.Preamble{Kind: preamble.Callback, Number: 7}), preamble.Unwanted},
		{"reverse beside a direct session", sign(preamble.Preamble{Kind: preamble.Reverse, Port: 1}), preamble.Unwanted},
		{"valid after all that", toPort(port), preamble.OK},
	} {
		if got := ask(t, bob, c.p); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
	send(t, alice.Whisper(t.Context(), bob.ID(), []byte("still here")))
	until(t, bob, "the whisper", func(ev *Event) bool {
		if ev.Kind == Exit {
			t.Errorf("the session has ended: %s", ev)
		}
		return ev.Kind == Whisper
	})
	check.Eventually(t, "only the session counts against Limits.Conns", func() bool { return bob.inbox.Stats().Conns == 1 })
}

func TestOnlyARelayForwards(t *testing.T) {
	alice, bob := pair(t, loopbackConfig(t))
	if got := ask(t, bob, signed(t, alice, bob, preamble.Preamble{Kind: preamble.Relay, Peer: ID{1}})); got != preamble.NoRelay {
		t.Errorf("%q, want %q", got, preamble.NoRelay)
	}
}

func TestRelaysFormNoChains(t *testing.T) {
	cfg := loopbackConfig(t)
	cfg.Relay = true
	alice, bob := pair(t, cfg)
	nc, err := alice.openInbox(t.Context(), bob.ID(), preamble.Preamble{Kind: preamble.Relayed, Peer: ID{1}})
	send(t, err)
	err = alice.sendPreamble(t.Context(), nc, bob.ID(), preamble.Preamble{Kind: preamble.Relay, Peer: ID{2}})
	if !errors.Is(err, preamble.Unwanted) {
		t.Errorf("a relay request on a relayed connection: %v, want %q", err, preamble.Unwanted)
	}
}

func TestPeerNetworkUsesTheInboxPortWhereItCan(t *testing.T) {
	alice, bob := pair(t, loopbackConfig(t))
	l, port := acceptAll(t, bob, "tcp", "*:0")
	if at := netif.AddrPort(l.Addr()).Addr(); at != bob.inbox.Addr().Addr() {
		t.Errorf("the listener is at %s, and the inbox at %s", at, bob.inbox.Addr())
	}
	outside, err := net.Listen("tcp", "127.0.0.1:0")
	send(t, err)
	defer outside.Close()
	dialedPort := func(peer ID, address string) uint16 {
		nc, err := alice.PeerNetwork(peer).Dial(t.Context(), "tcp", address)
		send(t, err)
		defer nc.Close()
		return netif.AddrPort(tunnel.Socket(nc).RemoteAddr()).Port()
	}
	inbox := bob.inbox.Addr().Port()
	address := "127.0.0.1:" + strconv.Itoa(int(port))
	if got := dialedPort(bob.ID(), address); got != inbox {
		t.Errorf("a listener of the peer is dialed at port %d, want that of the inbox, %d", got, inbox)
	}
	check.Eventually(t, "the peer is found by its address", func() bool { return dialedPort(ID{}, address) == inbox })
	if got, want := dialedPort(bob.ID(), outside.Addr().String()), netif.AddrPort(outside.Addr()).Port(); got != want {
		t.Errorf("another server is dialed at port %d, want %d", got, want)
	}
	alice.mu.Lock()
	defer alice.mu.Unlock()
	if id, found := alice.mu.engine.ListenerAt(netip.AddrPortFrom(netip.MustParseAddr("127.0.0.2"), port)); found {
		t.Errorf("the same port on another host is taken for a listener of %s", id)
	}
}
