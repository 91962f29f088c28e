package stream

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/link/budget"
	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/peerwait"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

const timeout = 5 * time.Second

var (
	errAmbiguous   = errors.New("ambiguous")
	errUnconfirmed = errors.New("unconfirmed")
)

// testMesh connects hosts through pipes, in virtual time.
type testMesh struct {
	t      *testing.T
	secure bool

	mu    sync.Mutex
	nodes []*testNode
}

// testNode is a Host and its Mesh.
type testNode struct {
	*Host
	mesh       *testMesh
	addr       netip.Addr // of its sockets
	hiddenTill time.Time  // before that, other nodes do not see this one
	connecting bool
	openErr    func() error            // the result of Open unless it is nil
	wrap       func(net.Conn) net.Conn // for the connections that Open returns
}

func runMesh(t *testing.T, secure bool, test func(*testing.T, *testMesh)) {
	defer virtual.Begin()() // so that time passes while a goroutine waits for a virtual.Mutex
	synctest.Test(t, func(t *testing.T) { test(t, &testMesh{t: t, secure: secure}) })
}

func plainAndSecure(t *testing.T, test func(*testing.T, *testMesh)) {
	t.Run("plain", func(t *testing.T) { runMesh(t, false, test) })
	t.Run("secure", func(t *testing.T) { runMesh(t, true, test) })
}

func (m *testMesh) add(name string) *testNode {
	m.mu.Lock()
	defer m.mu.Unlock()
	n := &testNode{mesh: m, addr: netip.AddrFrom4([4]byte{10, 0, 0, byte(len(m.nodes) + 1)})}
	cfg := Config{
		Mesh: n, Self: Peer{ID: zre.ID{byte(len(m.nodes) + 1)}, Name: name}, Log: slog.New(slog.DiscardHandler),
		Timeout: timeout, PerPeer: 100, Inbound: 1000, Unfinished: budget.NewPool(1 << 20), ErrAmbiguous: errAmbiguous,
		ErrUnconfirmed: errUnconfirmed,
		CheckAlive:     func(zre.ID, time.Duration) (node.State, bool) { return node.Ready, true },
	}
	if m.secure {
		cfg.Cert, _ = curve.Generate()
		cfg.Self.Key = cfg.Cert.PublicKey()
		cfg.Guard = access.NewGuard(cfg.Self.ID, cfg.Self.Key, nil, nil)
	}
	n.Host = NewHost(cfg)
	m.nodes = append(m.nodes, n)
	m.t.Cleanup(func() {
		n.Abort()
		n.Wait()
	})
	return n
}

// pair returns the nodes ann and bob, and bob's listener on port 80.
func (m *testMesh) pair() (ann, bob *testNode, l net.Listener) {
	ann, bob = m.add("ann"), m.add("bob")
	l, err := bob.Listen("tcp", ":80")
	if err != nil {
		m.t.Fatal(err)
	}
	return ann, bob, l
}

func (n *testNode) id() zre.ID { return n.cfg.Self.ID }

func (n *testNode) isVisible() bool { return !time.Now().Before(n.hiddenTill) }

// leave removes n from the peers of all others.
func (n *testNode) leave() { n.hiddenTill = time.Now().Add(24 * time.Hour) }

// addSibling adds a node with the key and the address of n.
func (n *testNode) addSibling() *testNode {
	sibling := n.mesh.add(n.cfg.Self.Name)
	sibling.addr = n.addr
	sibling.cfg.Cert = n.cfg.Cert
	sibling.cfg.Self.Key = n.cfg.Self.Key
	return sibling
}

func (n *testNode) try(address string) error {
	_, err := n.Dial(context.Background(), "tcp", address)
	return err
}

func (n *testNode) connectTo(l net.Listener) (dialed, accepted *Conn) {
	n.mesh.t.Helper()
	client, err := n.Dial(context.Background(), "tcp", l.Addr().String())
	if err != nil {
		n.mesh.t.Fatal(err)
	}
	server, err := l.Accept()
	if err != nil {
		n.mesh.t.Fatal(err)
	}
	return client.(*Conn), server.(*Conn)
}

// sockets returns the number of slots once all goroutines are blocked.
func (n *testNode) sockets() int {
	synctest.Wait()
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.slots)
}

func (n *testNode) Peers() (peers []Peer) {
	n.mesh.mu.Lock()
	defer n.mesh.mu.Unlock()
	for _, other := range n.mesh.nodes {
		if other != n && other.isVisible() {
			peers = append(peers, other.cfg.Self)
		}
	}
	return peers
}

func (n *testNode) Named(name string) []Peer {
	return slices.DeleteFunc(n.Peers(), func(p Peer) bool { return p.Name != name })
}

func (n *testNode) Peer(id zre.ID) (Peer, bool) {
	for _, p := range n.Peers() {
		if p.ID == id {
			return p, true
		}
	}
	return Peer{}, false
}

func (n *testNode) WaitFor(ctx context.Context, done func() bool) error {
	for !done() {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(10 * time.Millisecond):
		}
	}
	return nil
}

func (n *testNode) Evidence() peerwait.Evidence {
	if n.connecting {
		return peerwait.Connecting
	}
	return peerwait.None
}

func (n *testNode) Open(_ context.Context, peer zre.ID) (net.Conn, error) {
	if n.openErr != nil {
		if err := n.openErr(); err != nil {
			return nil, err
		}
	}
	i := slices.IndexFunc(n.mesh.nodes, func(other *testNode) bool { return other.id() == peer && other.isVisible() })
	if i < 0 {
		i = int(peer[0] - 1)
	}
	serve, ok := n.mesh.nodes[i].Admit(n.id(), n.addr)
	if !ok {
		return nil, preamble.TooManyStreams
	}
	client, server := newPipe()
	go serve(server)
	if n.wrap != nil {
		return n.wrap(client), nil
	}
	return client, nil
}

func (*testNode) Proofs(_ curve.Key, server bool) []byte { return proofOf(server) }

func (*testNode) Authorize(_ Peer, _ netip.AddrPort, proofs []byte, server bool) error {
	if !slices.Equal(proofs, proofOf(!server)) {
		return errors.New("wrong proof")
	}
	return nil
}

func proofOf(server bool) []byte {
	return []byte(map[bool]string{false: "client", true: "server"}[server])
}

func wantError(t *testing.T, what string, err error, targets ...error) {
	t.Helper()
	for _, target := range targets {
		if !errors.Is(err, target) {
			t.Errorf("%s: %v, want %v", what, err, target)
		}
	}
	if _, ok := err.(*net.OpError); !ok {
		t.Errorf("%s: %T is not a *net.OpError", what, err)
	}
}

func wantElapsed(t *testing.T, what string, start time.Time, want time.Duration) {
	t.Helper()
	if got := time.Since(start); got != want {
		t.Errorf("%s took %s, want %s", what, got, want)
	}
}

func readErr(c net.Conn) error {
	_, err := c.Read(make([]byte, 1))
	return err
}

func writeErr(c net.Conn) error {
	_, err := c.Write([]byte("x"))
	return err
}

// inBackground runs f until it blocks, and returns a channel for its result.
func inBackground(f func() error) <-chan error {
	result := make(chan error, 1)
	go func() { result <- f() }()
	synctest.Wait()
	return result
}
