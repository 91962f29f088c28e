package pathmtu

import (
	"context"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// slowLink is the worst link that nodes support.
var slowLink = zyretest.Link{Delay: 500 * time.Millisecond, Rate: 8000}

// narrowNetwork loses the large packets that its host sends.
type narrowNetwork struct {
	zyre.Network
	mtu     atomic.Int64 // 0 means no limit
	dials   atomic.Int64
	noDials atomic.Bool // new connections fail, as if the peer were behind a firewall
}

func (n *narrowNetwork) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	n.dials.Add(1)
	if n.noDials.Load() {
		return nil, errors.New("filtered")
	}
	conn, err := n.Network.Dial(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return &narrowConn{stream: conn.(stream), network: n}, nil
}

func (n *narrowNetwork) Listen(network, address string) (net.Listener, error) {
	l, err := n.Network.Listen(network, address)
	if err != nil {
		return nil, err
	}
	return narrowListener{l, n}, nil
}

type narrowListener struct {
	net.Listener
	network *narrowNetwork
}

func (l narrowListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &narrowConn{stream: conn.(stream), network: l.network}, nil
}

type stream interface {
	net.Conn
	CloseWrite() error
	SetLinger(seconds int) error
}

// narrowConn delivers nothing after its first lost packet, like TCP.
type narrowConn struct {
	stream
	network *narrowNetwork
	isStuck atomic.Bool
}

func (c *narrowConn) Write(b []byte) (int, error) {
	if mtu := int(c.network.mtu.Load()); mtu > 0 && len(b)+ipv4Headers > mtu {
		c.isStuck.Store(true)
		_ = c.SetLinger(0) // the end of the stream cannot arrive either
	}
	if c.isStuck.Load() {
		return len(b), nil
	}
	return c.stream.Write(b)
}

func (c *narrowConn) CloseWrite() error {
	if c.isStuck.Load() {
		return nil
	}
	return c.stream.CloseWrite()
}

// A member is a simulated host with a node.
type member struct {
	*zyretest.Host
	network *narrowNetwork
	node    *zyre.Node
	mesh    *service.Mesh
}

// blockIncoming puts a firewall in front of m, and waits until the session uses reverse connections.
func (p *pair) blockIncoming(t *testing.T, m *member) {
	t.Helper()
	m.BlockIncoming(true)
	p.lan.Reset(p.near.Host, p.far.Host)
	pass(time.Minute)
	if peer, _ := p.near.node.Peer(p.peer.ID); peer.Path != "reverse" {
		t.Fatalf("the path is %q", peer.Path)
	}
}

func startMember(lan *zyretest.LAN, name string) *member {
	m := &member{network: new(narrowNetwork)}
	ready := make(chan struct{})
	m.Host = lan.Host(name, func(ctx context.Context, _ string) (err error) {
		if m.network.Network, err = virtual.Choose(ctx, nil); err != nil {
			return err
		}
		if m.node, err = zyre.Start(ctx, zyre.Config{Name: name, Network: m.network}); err != nil {
			return err
		}
		defer m.node.Close(ctx)
		if m.mesh, err = service.Attach(m.node, service.Options{}); err != nil {
			return err
		}
		defer m.mesh.Close(ctx)
		close(ready)
		<-ctx.Done()
		return nil
	})
	<-ready
	return m
}

// A pair is a node with a Watch, and its peer.
type pair struct {
	lan       *zyretest.LAN
	near, far *member
	peer      zyre.Peer // far, as near sees it
	watch     *Watch

	mu       sync.Mutex
	warnings []*Hole
	sockets  []socket
}

// simulatePair runs test once the two nodes have connected over link.
func simulatePair(t *testing.T, seed uint64, link zyretest.Link, test func(*testing.T, *pair)) {
	zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
		p := &pair{lan: lan, near: startMember(lan, "near"), far: startMember(lan, "far")}
		lan.SetLink(p.near.Host, p.far.Host, link)
		lan.SetLink(p.far.Host, p.near.Host, link)
		pass(20 * time.Second) // PINGs measure the round trip
		var err error
		if p.peer, err = p.near.node.WaitPeer(t.Context(), "far"); err != nil {
			t.Fatal(err)
		}
		p.watch = Start(p.near.node, func(hole *Hole) {
			p.mu.Lock()
			defer p.mu.Unlock()
			p.warnings = append(p.warnings, hole)
		})
		defer p.watch.Stop()
		p.watch.sockets = func() ([]socket, bool) { return p.sockets, true }
		test(t, p)
	})
}

// wantWarnings fails the test unless the Watch has warned n times.
func (p *pair) wantWarnings(t *testing.T, n int) {
	t.Helper()
	pass(time.Millisecond) // warnings have their own goroutine
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.warnings) != n {
		t.Errorf("warnings: %v, want %d", p.warnings, n)
	}
}

// pass lets virtual time pass.
func pass(d time.Duration) { <-time.After(d) }
