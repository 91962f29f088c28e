package zyre

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/internal/link/budget"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// lan is a network in memory: 10.0.0.0/24, with an address for each node. Its connections
// are real (package link on memPair), and datagrams arrive in order and without delay.
// Use it with synctest.
type lan struct {
	mu      sync.Mutex
	hosts   int
	inboxes map[netip.AddrPort]*memInbox
	radios  []*memRadio
	conns   []*memConn // the dialed ends
}

func newLAN() *lan { return &lan{inboxes: map[netip.AddrPort]*memInbox{}} }

// start starts a node on the network, and closes it with the test.
func (l *lan) start(t *testing.T, cfg Config) *Node {
	t.Helper()
	n, err := start(t.Context(), cfg, l.host())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close(context.Background()) })
	return n
}

// startAfter starts a node later. Peers can connect to it before start returns, so the end of the
// test waits for that.
func (l *lan) startAfter(t *testing.T, delay time.Duration, cfg Config) {
	started := make(chan struct{})
	time.AfterFunc(delay, func() {
		defer close(started)
		l.start(t, cfg)
	})
	t.Cleanup(func() { <-started })
}

// kill makes a node vanish like a killed process, without a goodbye. The node can't be
// used afterwards.
func (l *lan) kill(n *Node) {
	at := n.inbox.(*memInbox).at
	_ = n.beacon.socket.Close()
	l.mu.Lock()
	n.transport.(*memHost).dead = true
	delete(l.inboxes, at)
	if n.gossip != nil {
		for _, hub := range n.gossip.relay.Addrs() {
			delete(l.inboxes, hub)
		}
	}
	var mine []*memConn
	for _, c := range l.conns {
		if c.local.AddrPort().Addr() == at.Addr() || c.remote.AddrPort() == at {
			mine = append(mine, c)
		}
	}
	l.mu.Unlock()
	for _, c := range mine {
		c.in.do(func(s *memStream) { s.reset = true })
		c.out.do(func(s *memStream) { s.reset = true })
	}
}

// host returns a new host on the network.
func (l *lan) host() *memHost {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.hosts++
	return &memHost{lan: l, addr: netip.AddrFrom4([4]byte{10, 0, 0, byte(l.hosts)})}
}

// unplug breaks every connection between the hosts.
func (l *lan) unplug() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range l.conns {
		for _, s := range []*memStream{c.in, c.out} {
			s.do(func(s *memStream) { s.buf, s.reset = nil, true })
		}
	}
	l.conns = nil
}

type memHost struct {
	lan  *lan
	addr netip.Addr
	last uint16 // port
	dead bool   // its process was killed; guarded by lan.mu

	turns *budget.Dials // nil: no limit
}

func (h *memHost) tcp(port uint16) *net.TCPAddr {
	return net.TCPAddrFromAddrPort(netip.AddrPortFrom(h.addr, port))
}

// listen listens on the next port, or on the port of addr.
func (h *memHost) listen(_ context.Context, addr string, cfg link.Config, accept func(*link.Conn)) (listener, error) {
	_, text, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, err
	}
	port, err := net.LookupPort("tcp", text)
	if err != nil {
		return nil, err
	}
	h.lan.mu.Lock()
	defer h.lan.mu.Unlock()
	if port == 0 {
		h.last++
		port = 40000 + int(h.last)
	}
	in := &memInbox{lan: h.lan, at: netip.AddrPortFrom(h.addr, uint16(port)), cfg: cfg, accept: accept}
	if h.lan.inboxes[in.at] != nil {
		return nil, syscall.EADDRINUSE
	}
	h.lan.inboxes[in.at] = in
	return in, nil
}

func (h *memHost) dial(ctx context.Context, eps []zre.Endpoint, cfg link.Config) (*link.Conn, error) {
	for _, ep := range eps {
		if nc := h.connect(ep); nc != nil {
			return link.Open(nc, false, cfg)
		}
	}
	failed := &link.DialError{}
	for _, ep := range eps {
		failed.Causes = append(failed.Causes, link.DialCause{Endpoint: ep, Err: syscall.ECONNREFUSED})
	}
	return nil, failed
}

func (h *memHost) queue() *budget.Dials { return h.turns }

// connect returns nil if no node listens at ep.
func (h *memHost) connect(ep zre.Endpoint) net.Conn {
	addr, _ := ep.Addr()
	h.lan.mu.Lock()
	defer h.lan.mu.Unlock()
	in := h.lan.inboxes[netip.AddrPortFrom(addr, ep.Port)]
	if in == nil || h.dead {
		return nil
	}
	ours, theirs := memPair(h.tcp(1), net.TCPAddrFromAddrPort(in.at))
	h.lan.conns = append(h.lan.conns, ours)
	if in.accept == nil {
		return ours // its packets are dropped
	}
	in.shakes.Go(func() {
		if c, err := link.Open(theirs, true, in.cfg); err == nil {
			in.accept(c)
		}
	})
	return ours
}

func (h *memHost) broadcast(cfg beacon.Config, to beacon.Handler) (broadcaster, error) {
	r := &memRadio{host: h, to: to, silent: cfg.Port < 0, heard: make(chan beacon.Packet, 256)}
	h.lan.mu.Lock()
	h.lan.radios = append(h.lan.radios, r)
	h.lan.mu.Unlock()
	r.done.Go(func() {
		for p := range r.heard {
			r.to.Heard(p)
		}
	})
	return r, nil
}

// memInbox is a listener on a lan.
type memInbox struct {
	lan    *lan
	at     netip.AddrPort
	cfg    link.Config
	accept func(*link.Conn)
	shakes sync.WaitGroup
}

func (in *memInbox) Addr() netip.AddrPort                  { return in.at }
func (in *memInbox) Stats() link.ListenerStats             { return link.ListenerStats{} }
func (in *memInbox) Serve(nc net.Conn, _ func(*link.Conn)) { nc.Close() } // link.Open announces no preambles
func (in *memInbox) Close() error {
	in.lan.mu.Lock()
	delete(in.lan.inboxes, in.at)
	in.lan.mu.Unlock()
	in.shakes.Wait()
	return nil
}

// memRadio sends and receives datagrams on a lan. Like UDP, it drops datagrams when its
// buffer is full.
type memRadio struct {
	host   *memHost
	to     beacon.Handler
	silent bool
	heard  chan beacon.Packet
	done   sync.WaitGroup
	closed bool // guarded by lan.mu
}

func (r *memRadio) SendToLink(payload []byte) { r.Send(payload) }

func (r *memRadio) Send(payload []byte) {
	l := r.host.lan
	l.mu.Lock()
	defer l.mu.Unlock()
	if r.silent || r.closed {
		return
	}
	p := beacon.Packet{Data: slices.Clone(payload), From: netip.AddrPortFrom(r.host.addr, 5670)}
	for _, to := range l.radios {
		if !to.silent {
			select {
			case to.heard <- p:
			default:
			}
		}
	}
}

func (r *memRadio) Own() []netip.Prefix {
	return []netip.Prefix{netip.PrefixFrom(r.host.addr, 24)}
}

func (r *memRadio) Serves(netip.Addr) bool { return true }

func (r *memRadio) Report() beacon.Report { return beacon.Report{} }

func (r *memRadio) Close() error {
	l := r.host.lan
	l.mu.Lock()
	if !r.closed {
		r.closed = true
		l.radios = slices.DeleteFunc(l.radios, func(o *memRadio) bool { return o == r })
		close(r.heard)
	}
	l.mu.Unlock()
	r.done.Wait()
	return nil
}
