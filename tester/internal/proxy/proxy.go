// Package proxy is part of tester: it forwards TCP connections between nodes, and can record and
// modify their data.
package proxy

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"sync"
	"time"
)

const (
	// maxSessions is the largest number of connections at a time. More are closed.
	maxSessions = 1024
	dialTimeout = 5 * time.Second
	chunk       = 32 << 10 // size of one read
)

// Wire is one direction of a connection. It is used by a single goroutine.
type Wire interface {
	// Pass receives data, and returns the data to forward and whether to close the connection
	// afterwards. It does not retain b, and its result is valid until the next call.
	Pass(b []byte) (out []byte, end bool)
}

// Hands returns the two directions of a new connection: from the dialing side, and back.
// It may be called from several goroutines.
type Hands func() (there, back Wire)

// Proxy accepts connections on loopback, and forwards them to one address.
type Proxy struct {
	listener net.Listener
	newWires Hands
	work     sync.WaitGroup

	ctx   context.Context // ends with Close
	stop  context.CancelFunc
	turns chan struct{} // has an element for each session

	mu     sync.Mutex
	to     netip.AddrPort // guarded by mu; invalid until To is called
	passed int            // number of connections; guarded by mu
}

// Listen starts a proxy on a free port of 127.0.0.1. Until To is called, it closes every
// connection.
func Listen(hands Hands) (*Proxy, error) {
	l, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	p := &Proxy{listener: l, newWires: hands, turns: make(chan struct{}, maxSessions)}
	p.ctx, p.stop = context.WithCancel(context.Background())
	p.work.Go(p.accept)
	return p, nil
}

// Addr returns the address of the proxy.
func (p *Proxy) Addr() netip.AddrPort { return p.listener.Addr().(*net.TCPAddr).AddrPort() }

// To sets the destination of new connections.
func (p *Proxy) To(addr netip.AddrPort) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.to = addr
}

// Sessions returns the number of connections so far.
func (p *Proxy) Sessions() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.passed
}

// Close closes all connections and waits for the proxy's goroutines to exit.
func (p *Proxy) Close() error {
	p.stop()
	defer p.work.Wait()
	return p.listener.Close()
}

func (p *Proxy) accept() {
	for {
		c, err := p.listener.Accept()
		switch {
		case errors.Is(err, net.ErrClosed):
			return
		case err != nil: // no descriptor is free at the moment
			time.Sleep(10 * time.Millisecond)
		default:
			p.open(c)
		}
	}
}

// open starts to serve a connection, if there is room and an address.
func (p *Proxy) open(c net.Conn) {
	p.mu.Lock()
	to := p.to
	p.mu.Unlock()
	if !to.IsValid() || len(p.turns) == maxSessions {
		_ = c.Close()
		return
	}
	p.turns <- struct{}{}
	p.work.Go(func() { p.serve(c, to) })
}

// serve passes on one connection.
func (p *Proxy) serve(c net.Conn, to netip.AddrPort) {
	defer func() { <-p.turns }()
	defer c.Close()
	d := net.Dialer{Timeout: dialTimeout}
	far, err := d.DialContext(p.ctx, "tcp4", to.String())
	if err != nil {
		return
	}
	defer context.AfterFunc(p.ctx, func() { _ = errors.Join(c.Close(), far.Close()) })() // this ends the copies
	p.mu.Lock()
	p.passed++
	p.mu.Unlock()
	there, back := p.newWires()
	var copying sync.WaitGroup
	copying.Go(func() { pass(far, c, there) })
	pass(c, far, back)
	copying.Wait()
}

// pass copies data from one end to the other until one of them fails.
func pass(dst, src net.Conn, w Wire) {
	defer func() { // this ends the other direction too
		_ = dst.Close()
		_ = src.Close()
	}()
	buf := make([]byte, chunk)
	for {
		n, err := src.Read(buf)
		if n > 0 {
			out, end := w.Pass(buf[:n])
			if _, failed := dst.Write(out); failed != nil || end {
				return
			}
		}
		if err != nil {
			return
		}
	}
}
