package pieces

import (
	"bytes"
	"context"
	"log/slog"
	"math/rand/v2"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content/internal/swarm"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/memstore"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/link"
)

func TestMain(m *testing.M) {
	long.Overlap()
	hosttest.Main(m)
}

// waitTimeout is a generous timeout for waits that normally end quickly.
const waitTimeout = time.Minute

// peer has a store, and serves pieces of its files.
type peer struct {
	*Host
	t     *testing.T
	store *memstore.Store
	wrap  atomic.Pointer[func(filemq.Content) filemq.Content]
}

// wrapContent replaces the content that is served from now on.
func (p *peer) wrapContent(wrap func(filemq.Content) filemq.Content) { p.wrap.Store(&wrap) }

func newPeer(t *testing.T, publishes bool) *peer {
	t.Helper()
	p := &peer{t: t, store: memstore.New(memstore.Options{})}
	var err error
	p.Host, err = Listen(t.Context(), Config{Listen: "127.0.0.1:0", Logger: slog.New(slog.DiscardHandler),
		Open: func(name string, _ filemq.SHA256) (filemq.Content, bool, error) {
			c, err := p.store.Open(context.Background(), name)
			if wrap := p.wrap.Load(); err == nil && wrap != nil {
				c = (*wrap)(c)
			}
			return c, publishes, err
		}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = p.Close() })
	return p
}

// origin returns the address and key of the peer.
func (p *peer) origin() filemq.Origin {
	return filemq.Origin{Addr: netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), p.Port())}
}

// publish stores a file with that number of pieces. The last one is short.
func (p *peer) publish(count int) (data []byte, e filemq.Entry) {
	p.t.Helper()
	layout := swarm.LayoutOf(1)
	data = make([]byte, (int64(count)-1)*layout.Piece+1000)
	rand.NewChaCha8([32]byte{byte(count)}).Read(data)
	if err := p.store.Put("file", data, time.Unix(1, 0)); err != nil {
		p.t.Fatal(err)
	}
	return data, p.entry()
}

func (p *peer) entry() filemq.Entry {
	p.t.Helper()
	c, err := p.store.Open(p.t.Context(), "file")
	if err != nil {
		p.t.Fatal(err)
	}
	return c.Entry()
}

// getting is a file that a peer gets.
type getting struct {
	*Get
	p    *peer
	want filemq.Entry
	part filemq.Partial
	done chan error
}

// get starts to get a file. progress may be nil.
func (p *peer) get(want filemq.Entry, progress func(int64)) *getting {
	p.t.Helper()
	part, err := p.store.Create(p.t.Context(), want)
	if err != nil {
		p.t.Fatal(err)
	}
	g := &getting{p: p, want: want, part: part, done: make(chan error, 1)}
	if progress == nil {
		progress = func(int64) {}
	}
	g.Get = p.Get(Job{Name: want.Path, Want: want, Part: part, Progress: progress, Commit: func() error {
		_, err := part.Commit(context.Background(), want)
		return err
	}})
	return g
}

// run asks a publisher and waits for the file.
func (g *getting) run(ctx context.Context, from *peer) {
	go func() {
		err := g.Ask(ctx, from.origin())
		if err == nil {
			err = g.Run(ctx)
		}
		if err != nil {
			_ = g.part.Close()
		}
		g.done <- err
	}()
}

func (g *getting) end() error {
	g.p.t.Helper()
	select {
	case err := <-g.done:
		return err
	case <-time.After(waitTimeout):
		g.p.t.Fatal("the file does not end")
		return nil
	}
}

// awaitDigests fails the test unless the receiver obtains the digests of the pieces.
func (g *getting) awaitDigests() {
	g.p.t.Helper()
	timeout := time.After(waitTimeout)
	for g.digests() == nil {
		select {
		case <-time.After(time.Millisecond):
		case <-timeout:
			g.p.t.Error("a receiver that is not alone has no digests")
			return
		}
	}
}

// has fails the test unless the file has arrived.
func (g *getting) has(data []byte) {
	g.p.t.Helper()
	if err := g.end(); err != nil {
		g.p.t.Fatal(err)
	}
	if got, ok := g.p.store.Get(g.want.Path); !ok || !bytes.Equal(got, data) {
		g.p.t.Errorf("%d bytes have arrived, and not those", len(got))
	}
}

// gate is content that can be read until it is shut.
type gate struct {
	filemq.Content
	left *budget
}

// budget is the number of bytes that can be read. Then readers wait for shut, and fail.
type budget struct {
	mu   sync.Mutex
	left int64 // guarded by mu
	shut chan struct{}
}

func (g *gate) ReadAt(b []byte, off int64) (int, error) {
	g.left.mu.Lock()
	ok := g.left.left >= int64(len(b))
	if ok {
		g.left.left -= int64(len(b))
	}
	g.left.mu.Unlock()
	if !ok {
		<-g.left.shut
		return 0, filemq.ErrChanged
	}
	return g.Content.ReadAt(b, off)
}

// answerAs makes h handle all connections to a new address, which it returns.
func answerAs(t *testing.T, h link.Handler) filemq.Origin {
	t.Helper()
	l, err := link.Listen(t.Context(), "127.0.0.1:0", link.Config{Socket: link.Router}, func(c *link.Conn) { c.Start(h) })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return filemq.Origin{Addr: netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), l.Addr().Port())}
}

// sumsOf returns the digests of the pieces of a file.
func sumsOf(t *testing.T, data []byte) []byte {
	t.Helper()
	read := func(b []byte, off int64) error { copy(b, data[off:]); return nil }
	sums, err := sumAll(t.Context(), read, swarm.LayoutOf(int64(len(data))))
	if err != nil {
		t.Fatal(err)
	}
	return sums
}

// pause is content that can be read up to the budget, and completely once it is opened.
type pause struct {
	filemq.Content
	left   *budget
	opened chan struct{}
}

func (p *pause) ReadAt(b []byte, off int64) (int, error) {
	p.left.mu.Lock()
	p.left.left -= int64(len(b))
	wait := p.left.left < 0
	p.left.mu.Unlock()
	if wait {
		<-p.opened
	}
	return p.Content.ReadAt(b, off)
}
