package relay

import (
	"context"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/gossip"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// waitTimeout is a generous timeout for waits that normally end quickly.
const waitTimeout = time.Minute

// party is a relay that records the calls of its Handler.
type party struct {
	*Relay
	t      *testing.T
	finds  chan gossip.Find
	known  map[zre.ID]gossip.Find // the last find about each node
	notes  chan gossip.Note
	locals chan netip.Addr
}

func (p *party) Found(f gossip.Find)        { p.finds <- f }
func (p *party) Note(n gossip.Note)         { p.notes <- n }
func (p *party) Connected(local netip.Addr) { p.locals <- local }

// open starts a relay, and closes it with the test.
func open(t *testing.T, cfg Config) *party {
	t.Helper()
	p := &party{
		t: t, known: map[zre.ID]gossip.Find{}, finds: make(chan gossip.Find, 1024),
		notes: make(chan gossip.Note, 1024), locals: make(chan netip.Addr, 64),
	}
	if cfg.Handler == nil {
		cfg.Handler = p
	}
	cfg.Transport = tcp{}
	r, err := Open(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	p.Relay = r
	r.Run()
	t.Cleanup(p.close)
	return p
}

func (p *party) close() {
	if err := p.Close(context.Background()); err != nil {
		p.t.Errorf("close: %v", err)
	}
}

// hub starts a hub that is not a peer, at addr or on a free port.
func hub(t *testing.T, addr string) (*party, zre.Endpoint) {
	t.Helper()
	p := open(t, Config{Bind: []string{addr}})
	at := p.Addrs()[0]
	return p, zre.Endpoint{Host: at.Addr().String(), Port: at.Port()}
}

// leaf starts the relay of a node, which publishes an unused port.
func leaf(t *testing.T, id byte, hubs ...zre.Endpoint) *party {
	t.Helper()
	p := open(t, Config{ID: zre.ID{id}, Hubs: hubs})
	p.do(&gossip.Publish{Endpoint: zre.Endpoint{Host: "127.0.0.1", Port: uint16(id)}})
	return p
}

func (p *party) do(c gossip.Command) {
	p.t.Helper()
	if err := p.Do(c); err != nil {
		p.t.Fatal(err)
	}
}

// await receives finds until the last one about that ID has the wanted state.
func (p *party) await(id byte, gone bool) {
	p.t.Helper()
	timer := time.NewTimer(waitTimeout)
	defer timer.Stop()
	for {
		if f, ok := p.known[zre.ID{id}]; ok && f.Gone == gone {
			return
		}
		select {
		case f := <-p.finds:
			p.known[f.ID] = f
		case <-timer.C:
			p.t.Fatalf("never found %X, gone: %v; it has %v", id, gone, p.Tuples())
		}
	}
}

func TestLeavesFindEachOther(t *testing.T) {
	h, at := hub(t, "127.0.0.1:0")
	a, b := leaf(t, 0xA, at), leaf(t, 0xB, at)
	a.await(0xB, false)
	b.await(0xA, false)
	a.close()
	b.await(0xA, true)
	h.await(0xA, true)
	if s := h.Stats(); s.Tuples != 1 || s.Dead != 1 {
		t.Errorf("the hub has %+v", s)
	}
	if up := b.Hubs(); len(up) != 1 || !up[0].Connected || up[0].Endpoint != at || up[0].Failed != "" {
		t.Errorf("connected to hubs: %v", up)
	}
	if local := <-b.locals; !local.IsLoopback() {
		t.Errorf("connected from %s", local)
	}
}

// After a hub restarts, its leaves publish their tuples again.
func TestHubRestarts(t *testing.T) {
	h, at := hub(t, "127.0.0.1:0")
	a, b := leaf(t, 0xA, at), leaf(t, 0xB, at)
	a.await(0xB, false)
	b.await(0xA, false)
	h.close()
	addr := strings.TrimPrefix(at.String(), "tcp://")
	h, _ = hub(t, addr)
	h.await(0xA, false)
	h.await(0xB, false)
	c := leaf(t, 0xC, at)
	c.await(0xA, false)
	c.await(0xB, false)
	a.await(0xC, false)
}

// A node that is connected to two hubs passes tuples between them.
func TestSeveralHubs(t *testing.T) {
	_, one := hub(t, "127.0.0.1:0")
	_, two := hub(t, "127.0.0.1:0")
	a, b := leaf(t, 0xA, one), leaf(t, 0xB, two)
	leaf(t, 0xC, one, two)
	a.await(0xB, false)
	b.await(0xA, false)
}

// rawLeaf is a leaf that sends any frames, and counts those that it receives.
type rawLeaf struct {
	got    chan []byte
	closed chan error
}

func (d *rawLeaf) Receive(_ *link.Conn, b *link.Batch) {
	b.Keep()
	for i := range b.Len() {
		d.got <- b.Message(i)[0]
	}
}
func (d *rawLeaf) Wrote(*link.Conn, int, int)     {}
func (d *rawLeaf) Closed(_ *link.Conn, err error) { d.closed <- err }

func TestMalformedFramesAreHarmless(t *testing.T) {
	h, at := hub(t, "127.0.0.1:0")
	c, err := link.Dial(t.Context(), []zre.Endpoint{at}, link.Config{Socket: link.Dealer})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := zre.ParseIdentity(c.PeerIdentity()); err != nil {
		t.Errorf("our hub announces %x: %v", c.PeerIdentity(), err)
	}
	d := &rawLeaf{got: make(chan []byte, 16), closed: make(chan error, 1)}
	c.Start(d)
	for _, frames := range [][]string{
		{"\xaa\xa0\x02\x02"}, {"\xaa\xa1\x01\x01"}, {"\xaa\xa0\x06\x01"}, {"\xaa\xa0"}, {""},
		{"\xaa\xa0\x02\x01\x01k\xff\xff\xff\xff"}, {"\xaa\xa0\x03\x01", "more"}, {strings.Repeat("x", 60<<10)},
		{"\xaa\xa0\x03\x01"},
	} {
		var rest [][]byte
		for _, f := range frames[1:] {
			rest = append(rest, []byte(f))
		}
		c.Queue([]byte(frames[0]), rest)
	}
	c.Flush()
	if pong := <-d.got; string(pong) != "\xaa\xa0\x04\x01" {
		t.Errorf("the hub says %x", pong)
	}
	if s := h.Stats(); s.Malformed != 8 || s.Received != 1 {
		t.Errorf("the hub has %+v", s)
	}
	if n := <-h.notes; n.Text != "invalid messages dropped" {
		t.Errorf("noted %+v", n)
	}
	// A message above the limit ends the connection.
	c.Queue(make([]byte, 2*maxMessage), nil)
	c.Flush()
	if err := <-d.closed; err == nil {
		t.Error("closed by this end")
	}
}

// caller is a Handler that calls the relay, like that of package zyre.
type caller struct {
	r    *Relay
	done chan error
}

func (c *caller) Found(f gossip.Find) {
	c.done <- c.r.Do(&gossip.Met{ID: f.ID, Endpoint: f.Endpoint})
}
func (c *caller) Note(gossip.Note)     {}
func (c *caller) Connected(netip.Addr) {}

func TestHandlerMayCallTheRelay(t *testing.T) {
	h := &caller{done: make(chan error, 1)}
	r, err := Open(t.Context(), Config{Transport: tcp{}, ID: zre.ID{1}, Bind: []string{"127.0.0.1:0"}, Handler: h})
	if err != nil {
		t.Fatal(err)
	}
	h.r = r
	r.Run()
	defer func() { _ = r.Close(context.Background()) }()
	at := r.Addrs()[0]
	leaf(t, 0xA, zre.Endpoint{Host: at.Addr().String(), Port: at.Port()})
	if err := <-h.done; err != nil {
		t.Error(err)
	}
}

func TestAddressInUse(t *testing.T) {
	_, at := hub(t, "127.0.0.1:0")
	addr := strings.TrimPrefix(at.String(), "tcp://")
	if _, err := Open(t.Context(), Config{Transport: tcp{}, Bind: []string{"127.0.0.1:0", addr}}); err == nil || !strings.Contains(err.Error(), addr) {
		t.Errorf("opened at an address in use: %v", err)
	}
}

// A hub that accepts no data delays Close only for a limited time.
func TestCloseIsBounded(t *testing.T) {
	_, at := hub(t, "127.0.0.1:0")
	a := leaf(t, 0xA, at)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := a.Close(ctx); err != nil && err != context.Canceled {
		t.Error(err)
	}
	if err := a.Do(&gossip.Publish{}); err != gossip.ErrStopped {
		t.Errorf("after Close: %v", err)
	}
}

// tcp is the Transport of the operating system.
type tcp struct{}

func (tcp) Listen(ctx context.Context, addr string, cfg link.Config, accept func(*link.Conn)) (Listener, error) {
	l, err := link.Listen(ctx, addr, cfg, accept)
	if err != nil {
		return nil, err
	}
	return l, nil
}

func (tcp) Dial(ctx context.Context, eps []zre.Endpoint, cfg link.Config) (*link.Conn, error) {
	return link.Dial(ctx, eps, cfg)
}
