//go:build long

package soak

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// A proxy is the network of one program, and decrypts that program's connections. Toward the program it
// poses as the other end, which is possible because the test has all keys. Toward the mesh it uses only
// the program's own key.
type proxy struct {
	link.Network // of the host

	siege  *siege
	id     zre.ID
	cert   *curve.Cert
	filter filter

	mu       sync.Mutex
	fronts   map[string]*link.Listener // by the address that they stand for
	closers  []func()
	isClosed bool
}

// A filter decides what the mesh gets to see of the program behind a proxy.
type filter interface {
	// opened announces a connection. Its first message may come earlier.
	opened(c *channel)
	// message passes on a message of the program, by calling c.send.
	message(c *channel, frames [][]byte)
	// preamble may change a preamble for a host.
	preamble(host int, p *preamble.Preamble)
	// bytes may change the data that follows a preamble.
	bytes(b []byte) []byte
}

// A channel is the direction of one connection from the program to the mesh.
type channel struct {
	protocol string
	host     int // at the other end
	conn     *link.Conn
	isClosed atomic.Bool

	// The filter guards the fields below.
	saidHello bool
	seq       uint16 // of the last ZRE message
}

func (c *channel) send(frames [][]byte) {
	c.conn.Queue(frames[0], frames[1:])
	c.conn.Flush()
}

// A target is a listener of another host.
type target struct {
	addr     netip.AddrPort
	protocol string
	identity []byte // that it announces
}

func hostAt(addr netip.Addr) int { return int(addr.Unmap().As4()[3]) - 1 }

// Underlying lets the program find its simulated host.
func (p *proxy) Underlying() link.Network { return p.Network }

// onClose makes close call f, and calls it now if it is too late for that.
func (p *proxy) onClose(f func()) {
	p.mu.Lock()
	isClosed := p.isClosed
	p.closers = append(p.closers, f)
	p.mu.Unlock()
	if isClosed {
		f()
	}
}

func (p *proxy) close(context.Context) error {
	p.mu.Lock()
	p.isClosed = true
	closers := p.closers
	p.mu.Unlock()
	for _, f := range closers {
		f()
	}
	return nil
}

// Dial connects the program to a listener of the proxy that stands for address.
func (p *proxy) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	to, isKnown := p.siege.target(address)
	if !isKnown {
		return p.Network.Dial(ctx, network, address)
	}
	front, err := p.front(ctx, to)
	if err != nil {
		return nil, err
	}
	conn, err := p.Network.Dial(ctx, network, p.ownAddr(front.Addr().Port()).String())
	if err != nil {
		return nil, err
	}
	return disguisedConn{conn, net.TCPAddrFromAddrPort(to.addr)}, nil
}

func (p *proxy) ownAddr(port uint16) netip.AddrPort {
	return netip.AddrPortFrom(p.Addrs()[0].Addr(), port)
}

type disguisedConn struct {
	net.Conn
	remote net.Addr
}

func (c disguisedConn) RemoteAddr() net.Addr { return c.remote }
func (c disguisedConn) CloseWrite() error    { return closeWrite(c.Conn) }

func closeWrite(c net.Conn) error {
	if half, ok := c.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return c.Close()
}

// front returns the listener that stands for a target.
func (p *proxy) front(ctx context.Context, to target) (*link.Listener, error) {
	p.mu.Lock()
	front := p.fronts[to.addr.String()]
	p.mu.Unlock()
	if front != nil {
		return front, nil
	}
	cert := p.siege.certs[hostAt(to.addr.Addr())]
	cfg := link.Config{Socket: link.Router, Identity: to.identity, Acks: true, Curve: &link.Curve{Cert: cert}, Network: p.Network}
	switch to.protocol {
	case protocolZRE:
		cfg.Divert = func(inner net.Conn, b []byte) { p.divert(inner, b, to.addr, p.filter) }
	case protocolLog:
		cfg.Socket = link.Sub
	}
	front, err := link.Listen(ctx, ":0", cfg, func(inner *link.Conn) {
		if outer := p.open(inner, to.addr, p.cert, cert); outer != nil {
			p.join(inner, &channel{protocol: to.protocol, host: hostAt(to.addr.Addr()), conn: outer})
		}
	})
	if err != nil {
		return nil, err
	}
	p.onClose(func() { front.Close() })
	p.mu.Lock()
	defer p.mu.Unlock()
	p.fronts[to.addr.String()] = front
	return front, nil
}

// open connects to addr in place of the client of accepted. If that fails, it closes accepted and returns nil.
func (p *proxy) open(accepted *link.Conn, addr netip.AddrPort, client, server *curve.Cert) *link.Conn {
	cfg := link.Config{
		Socket: accepted.PeerSocket(), Identity: accepted.PeerIdentity(),
		Curve: &link.Curve{Cert: client}, PeerKey: server.PublicKey(), Network: p.Network,
	}
	conn, err := link.Dial(context.Background(), []zre.Endpoint{{Host: addr.Addr().String(), Port: addr.Port()}}, cfg)
	if err != nil {
		accepted.Close()
		return nil
	}
	return conn
}

// Listen puts a listener of the proxy in front of the program's.
func (p *proxy) Listen(network, address string) (net.Listener, error) {
	isInbox := strings.HasSuffix(address, fmt.Sprint(":", inboxPort))
	if isInbox && p.filter == (tap{}) {
		return p.Network.Listen(network, address) // honest nodes see each other's true addresses
	}
	hidden, err := p.Network.Listen(network, ":0")
	if err != nil {
		return nil, err
	}
	hiddenAddr := p.ownAddr(netip.MustParseAddrPort(hidden.Addr().String()).Port())
	protocol := protocolFiles
	cfg := link.Config{Socket: link.Router, Curve: &link.Curve{Cert: p.cert}, Network: p.Network}
	if isInbox {
		protocol = protocolReports
		cfg.Identity = identityOf(p.id)
		cfg.Acks = true
		cfg.Divert = func(outer net.Conn, b []byte) { p.divert(outer, b, hiddenAddr, tap{}) }
	}
	front, err := link.Listen(context.Background(), address, cfg, func(outer *link.Conn) {
		host := hostAt(outer.Remote().Addr())
		if inner := p.open(outer, hiddenAddr, p.siege.certs[host], p.cert); inner != nil {
			p.join(inner, &channel{protocol: protocol, host: host, conn: outer})
		}
	})
	if err != nil {
		return nil, errors.Join(err, hidden.Close())
	}
	p.onClose(func() { front.Close() })
	return disguisedListener{hidden, net.TCPAddrFromAddrPort(front.Addr())}, nil
}

type disguisedListener struct {
	net.Listener
	addr net.Addr
}

func (l disguisedListener) Addr() net.Addr { return l.addr }

// join forwards messages between the program and the mesh, and records them.
func (p *proxy) join(inner *link.Conn, out *channel) {
	in := &channel{conn: inner}
	inner.Start(&forwarder{other: out, forward: func(frames [][]byte) {
		p.siege.corpus.add(out.protocol, frames)
		p.filter.message(out, frames)
	}})
	out.conn.Start(&forwarder{other: in, forward: func(frames [][]byte) {
		if out.protocol == protocolReports {
			p.siege.corpus.add(protocolZRE, frames)
		} else {
			p.siege.corpus.add(out.protocol, frames)
		}
		in.send(frames)
	}})
	p.filter.opened(out)
	p.onClose(inner.Close)
	p.onClose(out.conn.Close)
}

// forwarder is the link.Handler of one side of a proxied connection.
type forwarder struct {
	other   *channel
	forward func(frames [][]byte)
}

func (f *forwarder) Receive(_ *link.Conn, b *link.Batch) {
	for i := range b.Len() {
		f.forward(cloneFrames(b.Message(i)))
	}
}

func (*forwarder) Wrote(*link.Conn, int, int) {}

func (f *forwarder) Closed(*link.Conn, error) {
	f.other.isClosed.Store(true)
	f.other.conn.CloseAfterFlush(time.Now().Add(time.Second))
}

// divert forwards a connection that begins with a preamble, such as a stream, without decrypting it.
func (p *proxy) divert(client net.Conn, b []byte, addr netip.AddrPort, f filter) {
	const timeout = 5 * time.Second
	request, _ := preamble.Parse(b) // a real node has encoded it
	f.preamble(hostAt(addr.Addr()), &request)
	server, err := p.Network.Dial(context.Background(), "tcp", addr.String())
	if err == nil {
		err = tunnel.Request(context.Background(), server, &request, timeout)
	}
	if err != nil {
		tunnel.Answer(client, preamble.Unreachable, timeout)
		return
	}
	closeBoth := func() {
		client.Close()
		server.Close()
	}
	p.onClose(closeBoth)
	tunnel.Answer(client, preamble.OK, timeout)
	go func() {
		defer closeBoth()
		var reply sync.WaitGroup
		defer reply.Wait()
		reply.Go(func() {
			io.Copy(client, server)
			closeWrite(client)
		})
		io.Copy(filteredWriter{server, f}, client)
		closeWrite(server)
	}()
}

type filteredWriter struct {
	to     io.Writer
	filter filter
}

func (w filteredWriter) Write(b []byte) (int, error) {
	_, err := w.to.Write(w.filter.bytes(b))
	return len(b), err
}

// tap is the filter of an honest member, whose messages are only recorded.
type tap struct{}

func (tap) opened(*channel)                     {}
func (tap) message(c *channel, frames [][]byte) { c.send(frames) }
func (tap) preamble(int, *preamble.Preamble)    {}
func (tap) bytes(b []byte) []byte               { return b }

func identityOf(id zre.ID) []byte { return zre.AppendIdentity(nil, id) }
