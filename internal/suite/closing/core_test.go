//go:build long

package closing

import (
	"context"
	"net"
	"net/netip"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyre/metrics"
	"github.com/zyremesh/go-zyre/zyretest"
)

func openNode(t *testing.T, hook func()) instance {
	peer := zyretest.Start(t, zyre.Config{Groups: []string{"CHAT"}, Discard: true})
	node := zyretest.Start(t, zyre.Config{}, peer)
	text := []byte("hello")
	provoke := func() {
		for range node.Events(t.Context()) {
			hook()
		}
	}
	return instance{value: node, provoke: provoke, args: map[string]func() []any{
		"Connect":      fixed(peer.Endpoints()[0]),
		"Handle":       fixed("LAYER", func(*zyre.Event) {}),
		"Join":         fixed("TEAM"),
		"Leave":        fixed("TEAM"),
		"RecvBatch":    func() []any { return []any{make([]zyre.Event, 4)} },
		"Shout":        fixed("CHAT", text),
		"ShoutLatest":  fixed("CHAT", "key", text),
		"TryShout":     fixed("CHAT", text),
		"WaitFor":      fixed(func() bool { return false }),
		"WaitGroup":    fixed("CHAT", 2),
		"WaitPeer":     fixed("nobody"),
		"Whisper":      fixed(peer.ID(), text),
		"WhisperBatch": fixed(peer.ID(), [][]byte{text}),
	}}
}

func openHub(t *testing.T, hook func()) instance {
	cfg := zyre.Config{Interface: "lo", BeaconPort: -1, GossipBind: []string{"tcp://127.0.0.1:0"}}
	hub := check.Must(zyre.ServeGossip(t.Context(), cfg, func(zyre.GossipFind) { hook() }))
	return instance{value: hub, provoke: func() {
		node := check.Must(zyre.Start(t.Context(), zyre.Config{Interface: "lo", BeaconPort: -1, GossipConnect: hub.Endpoints()}))
		meshtest.Close(t, node)
	}}
}

func openMetrics(t *testing.T, _ func()) instance {
	node := zyretest.Start(t, zyre.Config{})
	return instance{value: metrics.New(node, metrics.Options{}), node: node, layer: "metrics", args: map[string]func() []any{
		"Collect":  func() []any { return []any{make(chan prometheus.Metric, 1000)} },
		"Describe": func() []any { return []any{make(chan *prometheus.Desc, 1000)} },
	}}
}

// nopHandler is a handler of beacons and connections that ignores everything.
type nopHandler struct{}

func (nopHandler) Heard(beacon.Packet)                   {}
func (nopHandler) Changed([]beacon.Path, []netip.Prefix) {}
func (nopHandler) Receive(*link.Conn, *link.Batch)       {}
func (nopHandler) Wrote(*link.Conn, int, int)            {}
func (nopHandler) Closed(*link.Conn, error)              {}

func openBeacon(t *testing.T, _ func()) instance {
	b := check.Must(beacon.Open(beacon.Config{Interface: "lo", Port: hosttest.FreePort(t)}, nopHandler{}))
	return instance{value: b, args: map[string]func() []any{"Send": fixed([]byte("hello"))}}
}

// dial returns a listener, and a connection to it.
func dial(t *testing.T) (*link.Listener, *link.Conn) {
	cfg := link.Config{Socket: link.Dealer, Accept: []link.SocketType{link.Dealer}}
	l := check.Must(link.Listen(t.Context(), "127.0.0.1:0", cfg, func(c *link.Conn) { c.Start(nopHandler{}) }))
	t.Cleanup(func() { l.Close() })
	endpoint := check.Must(zre.ParseEndpoint("tcp://" + l.Addr().String()))
	c := check.Must(link.Dial(context.Background(), []zre.Endpoint{endpoint}, cfg))
	t.Cleanup(c.Close)
	c.Start(nopHandler{})
	return l, c
}

func openListener(t *testing.T, _ func()) instance {
	l, _ := dial(t)
	return instance{value: l, args: map[string]func() []any{"Serve": func() []any {
		served, other := net.Pipe()
		t.Cleanup(func() { other.Close() })
		return []any{served, (*link.Conn).Close}
	}}}
}

func openConn(t *testing.T, _ func()) instance {
	_, c := dial(t)
	return instance{value: c, args: map[string]func() []any{"Queue": fixed([]byte("hello"))}}
}

func (nopHandler) Record(*history.Record) {}
func (nopHandler) Time(int64)             {}
func (nopHandler) End()                   {}

func openHouse(*testing.T, func()) instance {
	return instance{value: actor.NewHouse(actor.NewRecorder(nopHandler{}))}
}
