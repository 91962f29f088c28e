package zrelog

import (
	"context"
	"fmt"
	"maps"
	"net"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zyre"
)

// waitTimeout limits a wait that should end much sooner.
const waitTimeout = time.Minute

// mesh returns the configuration of nodes on loopback that discover only each other.
func mesh(t testing.TB) zyre.Config {
	t.Helper()
	c, err := net.ListenPacket("udp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	return zyre.Config{Interface: "lo", BeaconPort: c.LocalAddr().(*net.UDPAddr).Port}
}

// start starts a node of a mesh, and closes it with the test.
func start(t testing.TB, cfg zyre.Config, name string) *zyre.Node {
	t.Helper()
	cfg.Name = name
	n, err := zyre.Start(context.Background(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close(context.Background()) })
	return n
}

// attach starts a reporter for a node, and closes it with the test.
func attach(t testing.TB, n *zyre.Node, o Options) *Reporter {
	t.Helper()
	r := Attach(n, o)
	t.Cleanup(func() {
		r.mu.Lock()
		r.lastLine = 0 // so that Close does not wait for a collector
		r.mu.Unlock()
		r.Close()
	})
	return r
}

// sub is a minimal collector.
type sub struct {
	l        *link.Listener
	prefixes []string
	conns    chan *link.Conn // the connections of reporters
	frames   chan []byte
	closed   chan error
	block    chan struct{} // reading waits until it is closed; nil: it does not wait
}

// listen starts a SUB with these subscriptions.
func listen(t testing.TB, prefixes ...string) *sub {
	t.Helper()
	return listenAt(t, "127.0.0.1:0", link.Config{Socket: link.Sub}, prefixes...)
}

func listenAt(t testing.TB, addr string, cfg link.Config, prefixes ...string) *sub {
	t.Helper()
	s := &sub{
		prefixes: prefixes, conns: make(chan *link.Conn, 100), frames: make(chan []byte, 1<<17), closed: make(chan error, 100),
	}
	var err error
	if s.l, err = link.Listen(context.Background(), addr, cfg, s.accept); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.close)
	return s
}

func (s *sub) accept(c *link.Conn) {
	for _, p := range s.prefixes {
		c.Subscribe([]byte(p))
	}
	c.Start(s)
	c.Flush()
	s.conns <- c
}

func (s *sub) Receive(_ *link.Conn, b *link.Batch) {
	if s.block != nil {
		<-s.block
	}
	b.Keep()
	for i := range b.Len() {
		s.frames <- b.Message(i)[0]
	}
}

func (s *sub) Wrote(*link.Conn, int, int)     {}
func (s *sub) Closed(_ *link.Conn, err error) { s.closed <- err }

func (s *sub) close() {
	_ = s.l.Close()
	for {
		select {
		case c := <-s.conns:
			c.Close()
		default:
			return
		}
	}
}

func (s *sub) endpoint() string { return "tcp://" + s.l.Addr().String() }

// collects returns the configuration of a node that announces a collector.
func collects(cfg zyre.Config, endpoint string) zyre.Config {
	cfg.Headers = maps.Clone(cfg.Headers)
	if cfg.Headers == nil {
		cfg.Headers = map[string]string{}
	}
	cfg.Headers[Header] = endpoint
	return cfg
}

// record waits for the next frame and reads it.
func (s *sub) record(t testing.TB) Record {
	t.Helper()
	return parse(t, wait(t, s.frames, "log message"))
}

// until receives records until one satisfies want.
func (s *sub) until(t testing.TB, what string, want func(*Record) bool) Record {
	t.Helper()
	var seen []string
	timeout := time.After(waitTimeout)
	for {
		select {
		case f := <-s.frames:
			r := parse(t, f)
			if want(&r) {
				return r
			}
			seen = append(seen, fmt.Sprintf("%d %s %s %.40s", r.Seq, r.Event, r.Group, r.Text))
		case <-timeout:
			t.Fatalf("no %s; got %q", what, seen[max(0, len(seen)-50):])
		}
	}
}

// text receives records until that log line of an application.
func (s *sub) text(t testing.TB, text string) Record {
	t.Helper()
	return s.until(t, "line "+text, func(r *Record) bool { return r.Event == Text && r.Text == text })
}

func wait[T any](t testing.TB, c <-chan T, what string) T {
	t.Helper()
	select {
	case v := <-c:
		return v
	case <-time.After(waitTimeout):
		t.Fatalf("no %s within %s", what, waitTimeout)
		panic("unreachable")
	}
}

// entered waits until n sees a peer.
func entered(t testing.TB, n, peer *zyre.Node) {
	t.Helper()
	check.Eventually(t, peer.Name()+" enters at "+n.Name(), func() bool { _, ok := n.Peer(peer.ID()); return ok })
}
