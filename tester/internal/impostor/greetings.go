package impostor

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// Greeting is the HELLO that a node sent.
type Greeting struct {
	From     zre.ID `json:"from"`
	Endpoint string `json:"endpoint"`
}

// Greetings sends beacons to make nodes send HELLO, and never replies. It returns when all nodes in
// want have done so. If ctx ends first, the error lists the missing nodes.
func Greetings(ctx context.Context, w Where, want []zre.ID) ([]Greeting, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	g := &helloCollector{want: map[zre.ID]bool{}, all: make(chan struct{})}
	for _, id := range want {
		g.want[id] = true
	}
	r, err := w.radio(nil)
	if err != nil {
		return nil, err
	}
	defer func() { _ = r.Close() }()
	cfg := link.Config{Socket: link.Router, Identity: zre.AppendIdentity(nil, r.id), Acks: true, Accept: []link.SocketType{link.Dealer}}
	l, err := link.Listen(ctx, ":0", cfg, g.open)
	if err != nil {
		return nil, err
	}
	defer g.close()
	defer func() { _ = l.Close() }()
	var calling sync.WaitGroup
	calling.Go(func() { r.announce(ctx, l.Addr().Port()) })
	defer calling.Wait()
	defer cancel()
	select {
	case <-g.all:
		return g.got(), nil
	case <-ctx.Done():
		return g.got(), fmt.Errorf("no HELLO from %v: %w", g.missing(), ctx.Err())
	}
}

// helloCollector collects HELLOs. It implements link.Handler.
type helloCollector struct {
	mu    sync.Mutex
	list  []Greeting      // guarded by mu
	want  map[zre.ID]bool // guarded by mu; nodes that have not said HELLO
	all   chan struct{}   // closed when want is empty
	conns []*link.Conn    // guarded by mu
	done  sync.WaitGroup  // counts open connections
}

// Receive implements link.Handler.
func (g *helloCollector) Receive(c *link.Conn, b *link.Batch) {
	for i := range b.Len() {
		var d zre.Decoder
		var m zre.Msg
		if d.Decode(b.Message(i), &m) != nil || m.Kind != zre.KindHello {
			continue
		}
		if id, err := zre.ParseIdentity(c.PeerIdentity()); err == nil {
			g.add(Greeting{From: id, Endpoint: m.Hello.Endpoint})
		}
	}
}

func (g *helloCollector) add(hello Greeting) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.list = append(g.list, hello)
	if g.want[hello.From] {
		delete(g.want, hello.From)
		if len(g.want) == 0 {
			close(g.all)
		}
	}
}

// Wrote implements link.Handler.
func (g *helloCollector) Wrote(*link.Conn, int, int) {}

// Closed implements link.Handler.
func (g *helloCollector) Closed(*link.Conn, error) { g.done.Done() }

func (g *helloCollector) open(c *link.Conn) {
	g.mu.Lock()
	g.conns = append(g.conns, c)
	g.mu.Unlock()
	g.done.Add(1)
	c.Start(g)
}

// close closes all connections, and accepts no more.
func (g *helloCollector) close() {
	for _, c := range g.conns {
		c.Close()
	}
	g.done.Wait()
}

func (g *helloCollector) got() []Greeting {
	g.mu.Lock()
	defer g.mu.Unlock()
	return append([]Greeting(nil), g.list...)
}

func (g *helloCollector) missing() []zre.ID {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.Collect(maps.Keys(g.want))
}
