package zyre

import (
	"bytes"
	"context"
	"math/rand/v2"
	"net"
	"net/netip"
	"os"
	"runtime"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// loopbackConfig returns the configuration of nodes that only discover each other, on lo and an unused
// UDP port.
func loopbackConfig(t testing.TB) Config {
	t.Helper()
	c, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	return Config{Interface: "lo", BeaconPort: c.LocalAddr().(*net.UDPAddr).Port}
}

// startReal starts a node on the real network, and closes it with the test.
func startReal(t testing.TB, cfg Config) *Node {
	t.Helper()
	n, err := Start(context.Background(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close(context.Background()) })
	return n
}

// pair starts two connected nodes.
func pair(t testing.TB, cfg Config) (alice, bob *Node) {
	t.Helper()
	cfg.Name = "alice"
	alice = startReal(t, cfg)
	cfg.Name = "bob"
	bob = startReal(t, cfg)
	awaitConnected(t, alice, bob)
	return alice, bob
}

func TestLoopback(t *testing.T) {
	cfg := loopbackConfig(t)
	cfg.Groups = []string{"G"}
	alice, bob := pair(t, cfg)
	until(t, alice, "JOIN", func(ev *Event) bool { return ev.Kind == Join })
	content := make([]byte, 10<<20)
	rnd := rand.NewChaCha8([32]byte{})
	_, _ = rnd.Read(content)
	for _, size := range []int{0, 1, 255, 256, 64 << 10, 10 << 20} {
		send(t, alice.Shout(t.Context(), "G", []byte("head"), content[:size]))
		ev := awaitEvent(t, bob, Shout, alice)
		if len(ev.Frames) != 2 || string(ev.Frames[0]) != "head" || !bytes.Equal(ev.Frames[1], content[:size]) {
			t.Errorf("a shout of %d bytes arrived changed", size)
		}
		send(t, bob.Whisper(t.Context(), alice.ID(), content[:size]))
		if ev = awaitEvent(t, alice, Whisper, bob); !bytes.Equal(ev.Frames[0], content[:size]) {
			t.Errorf("a whisper of %d bytes arrived changed", size)
		}
	}
	for _, ep := range alice.Endpoints() {
		host, _, err := net.SplitHostPort(ep[len("tcp://"):])
		if err != nil || !net.ParseIP(host).IsLoopback() {
			t.Errorf("endpoint %s of a node on lo", ep)
		}
	}
	began := time.Now()
	send(t, alice.Close(t.Context()))
	awaitEvent(t, bob, Exit, alice)
	if took := time.Since(began); took > time.Second {
		t.Errorf("EXIT %s after Close", took)
	}
}

// Closed nodes leave no file descriptor and no goroutine.
func TestStartAndCloseOftenLeavesNothing(t *testing.T) {
	cfg := loopbackConfig(t)
	stays := startReal(t, cfg)
	cycle := func() {
		n, err := Start(t.Context(), cfg)
		send(t, err)
		awaitEvent(t, stays, Enter, n)
		send(t, n.Close(t.Context()))
		awaitEvent(t, stays, Exit, n)
	}
	cycle()
	fds, goroutines := descriptors(t), runtime.NumGoroutine()
	cycles := long.Pick(20, 1000)
	for range cycles {
		cycle()
	}
	// The remaining node may still be closing the last connection.
	check.Eventually(t, "descriptors and goroutines as before", func() bool {
		return descriptors(t) <= fds && runtime.NumGoroutine() <= goroutines
	})
}

// descriptors returns how many file descriptors the process has open, or 0 if that is unknown.
func descriptors(t *testing.T) int {
	t.Helper()
	entries, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		return 0
	}
	return len(entries)
}

// The inbox accepts connections only on the chosen interfaces, even if it listens on all
// addresses.
func TestInboxServesTheChosenInterfaces(t *testing.T) {
	cfg := loopbackConfig(t)
	cfg.Listen = "0.0.0.0:0"
	n := startReal(t, cfg)
	for text, want := range map[string]bool{
		"127.0.0.1": true, "127.9.9.9": true, "::ffff:127.0.0.1": true, "192.0.2.1": false, "fe80::1%eth0": false,
	} {
		if got := n.serves(netip.MustParseAddr(text)); got != want {
			t.Errorf("serves %s: %v", text, got)
		}
	}
	cfg.Listen = ""
	awaitConnected(t, n, startReal(t, cfg))
}

// On most systems, IPv6 loopback carries no beacons. Nodes connect there with Config.Peers.
func TestLoopbackOverIPv6(t *testing.T) {
	if c, err := net.Listen("tcp6", "[::1]:0"); err != nil {
		t.Skipf("no IPv6 on this system: %v", err)
	} else {
		c.Close()
	}
	one := startReal(t, Config{Name: "one", Interface: "::1", BeaconPort: -1})
	want := netip.AddrPortFrom(netip.IPv6Loopback(), one.inbox.Addr().Port())
	if eps := one.Endpoints(); len(eps) != 1 || eps[0] != "tcp://"+want.String() {
		t.Fatalf("endpoints %v, want tcp://%s", eps, want)
	}
	two := startReal(t, Config{Name: "two", Interface: "::1", BeaconPort: -1, Peers: one.Endpoints()})
	awaitConnected(t, one, two)
	if p, ok := two.Peer(one.ID()); !ok || p.Endpoint != one.Endpoints()[0] {
		t.Errorf("reached at %s", p.Endpoint)
	}
}
