package impostor

import (
	"context"
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// privatePort returns a beacon port on loopback that no other node uses.
func privatePort(t *testing.T) Where {
	t.Helper()
	c, err := net.ListenPacket("udp4", ":0")
	check.NoError(t, err)
	defer func() { _ = c.Close() }()
	return Where{Interface: "lo", Port: c.LocalAddr().(*net.UDPAddr).Port}
}

// node starts a node there.
func (w Where) node(t *testing.T, name string) *zyre.Node {
	t.Helper()
	n, err := zyre.Start(t.Context(), zyre.Config{
		Name: name, Interface: w.Interface, BeaconPort: w.Port, Interval: 100 * time.Millisecond,
	})
	check.NoError(t, err)
	t.Cleanup(func() { _ = n.Close(context.Background()) })
	return n
}

func soon(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	t.Cleanup(cancel)
	return ctx
}

func TestGreetings(t *testing.T) {
	w := privatePort(t)
	a, b := w.node(t, "a"), w.node(t, "b")
	got, err := Greetings(soon(t), w, []zre.ID{a.ID(), b.ID()})
	check.NoError(t, err)
	for _, n := range []*zyre.Node{a, b} {
		found := false
		for _, g := range got {
			found = found || g.From == n.ID() && g.Endpoint == n.Endpoints()[0]
		}
		if !found {
			t.Errorf("%s is not greeting from %v: %v", n.Name(), n.Endpoints(), got)
		}
	}
}

func TestGreetingsReportsMissingNodes(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if got, err := Greetings(ctx, privatePort(t), []zre.ID{{1}}); err == nil {
		t.Errorf("got %v", got)
	}
}

func TestBeacons(t *testing.T) {
	long.Only(t)
	w := privatePort(t)
	n := w.node(t, "a")
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
	defer cancel()
	got, err := Beacons(ctx, w)
	check.NoError(t, err)
	if len(got) != 1 || got[0].ID != n.ID() || got[0].Count < 5 || got[0].Least > got[0].Longest {
		t.Errorf("%+v", got)
	}
}

// TestWaste checks that nodes connect and talk while an impostor wastes their connections.
func TestWaste(t *testing.T) {
	w := privatePort(t)
	ctx, cancel := context.WithCancel(soon(t))
	n := &waster{ctx: ctx, known: map[netip.AddrPort]bool{}}
	done := make(chan error, 1)
	go func() { done <- n.run(w) }()
	a, b := w.node(t, "a"), w.node(t, "b")
	awaitEnter(t, a, b.ID())
	awaitEnter(t, b, a.ID())
	late := soon(t)
	for got := n.count(); got.Accepted < 2 || got.Dialled < 2; got = n.count() {
		select {
		case <-time.After(10 * time.Millisecond):
		case <-late.Done():
			t.Fatalf("it wastes only %+v", got)
		}
	}
	cancel()
	check.NoError(t, <-done)
}

func awaitEnter(t *testing.T, n *zyre.Node, peer zre.ID) {
	t.Helper()
	for ev, err := range n.Events(soon(t)) {
		check.NoError(t, err)
		if ev.Kind == zyre.Enter && ev.Peer == peer {
			return
		}
	}
}
