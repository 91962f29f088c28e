package bridge

import (
	"context"
	"net"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	unackedTimeout = 30 * time.Second // TCP timeout for data that the server does not acknowledge
	maxSpare       = 1 << 20          // maximum size of a write buffer that is reused
	maxUnsent      = 2 * maxQueue     // leaves room for the last message of a session that waits at maxQueue
)

// dialer creates connections that discard unsent data on close. Otherwise that data would arrive when
// the link recovers, and duplicate what another bridge has sent.
type dialer struct {
	ctx     context.Context // ends all attempts
	network zyre.Network    // nil for the operating system
	timeout time.Duration
}

// install is the nats.Option that makes a connection use d.
func (d dialer) install(o *nats.Options) error {
	o.CustomDialer = d
	o.SkipHostLookup = d.network != nil // a Network resolves names itself
	return nil
}

// Dial connects to the server.
func (d dialer) Dial(network, address string) (net.Conn, error) {
	dial := new(net.Dialer).DialContext
	if d.network != nil {
		dial = d.network.Dial
	}
	ctx, cancel := context.WithTimeout(d.ctx, d.timeout)
	defer cancel()
	c, err := dial(ctx, network, address)
	if tcp, ok := c.(interface{ SetLinger(seconds int) error }); ok && err == nil {
		err = tcp.SetLinger(0)
	}
	return c, err
}

// watchedDialer reports the traffic on the connections of another dialer to an uplink.
type watchedDialer struct {
	inner  nats.CustomDialer
	uplink *uplink
}

// install is the nats.Option that lets u watch the connection. It must be the last option.
func (u *uplink) install(o *nats.Options) error {
	inner := o.CustomDialer
	if inner == nil {
		inner = dialer{ctx: context.Background(), timeout: o.Timeout}
	}
	o.CustomDialer = watchedDialer{inner, u}
	if o.InProcessServer != nil {
		o.InProcessServer = inProcessServer{o.InProcessServer}
	}
	return nil
}

// inProcessServer is a server in this process. Its pipes have no buffer, so a client that still writes
// its login and a server that refuses it would wait for each other.
type inProcessServer struct{ inner nats.InProcessConnProvider }

// InProcessConn returns a connection that writes in the background. No uplink watches it.
func (s inProcessServer) InProcessConn() (net.Conn, error) {
	pipe, err := s.inner.InProcessConn()
	if err != nil {
		return nil, err
	}
	return newServerConn(pipe, newUplink()), nil
}

// SkipTLSHandshake reports whether the inner dialer does TLS itself.
func (d watchedDialer) SkipTLSHandshake() bool {
	inner, ok := d.inner.(interface{ SkipTLSHandshake() bool })
	return ok && inner.SkipTLSHandshake()
}

// Dial connects to the server.
func (d watchedDialer) Dial(network, address string) (net.Conn, error) {
	inner, err := d.inner.Dial(network, address)
	if err != nil {
		return nil, err
	}
	if tcp, ok := inner.(*net.TCPConn); ok {
		if raw, err := tcp.SyscallConn(); err == nil {
			_ = raw.Control(limitUnacked) // fails only if the connection is closed
		}
	}
	c := newServerConn(inner, d.uplink)
	d.uplink.connected(c)
	return c, nil
}

// serverConn is a connection to the server that writes in the background. The NATS client holds its
// mutex while it writes, so a slow write would otherwise block its reads too.
type serverConn struct {
	net.Conn
	uplink *uplink

	mu      sync.Mutex
	changed sync.Cond
	unsent  []byte
	err     error // why the connection has ended
}

func newServerConn(inner net.Conn, u *uplink) *serverConn {
	c := &serverConn{Conn: inner, uplink: u}
	c.changed.L = &c.mu
	go c.writeLoop()
	return c
}

func (c *serverConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if n > 0 {
		c.uplink.read(clock.MonoSinceBoot(), n)
	}
	if err != nil {
		err = c.fail(err)
	}
	return n, err
}

// awaitRoom waits while more than limit bytes are unsent, unless the connection has ended.
func (c *serverConn) awaitRoom(limit int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for len(c.unsent) > limit && c.err == nil {
		c.changed.Wait()
	}
}

// Write waits only while more than maxUnsent bytes are unsent.
func (c *serverConn) Write(b []byte) (int, error) {
	c.uplink.wrote(len(b))
	c.awaitRoom(maxUnsent)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err != nil {
		return 0, c.err
	}
	c.unsent = append(c.unsent, b...)
	c.changed.Broadcast()
	return len(b), nil
}

// SetWriteDeadline does nothing, because the uplink decides when a write has taken too long.
func (c *serverConn) SetWriteDeadline(time.Time) error { return nil }

func (c *serverConn) writeLoop() {
	for b := c.take(nil); b != nil; b = c.take(b) {
		if _, err := c.Conn.Write(b); err != nil {
			_ = c.fail(err) // Read reports it
		}
	}
}

// take waits for unsent bytes, and swaps them for a spare buffer. It returns nil at the end.
func (c *serverConn) take(spare []byte) []byte {
	if cap(spare) > maxSpare {
		spare = nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for len(c.unsent) == 0 && c.err == nil {
		c.changed.Wait()
	}
	b := c.unsent
	c.unsent = spare[:0]
	c.changed.Broadcast()
	if c.err != nil {
		return nil
	}
	return b
}

// Close closes the connection and drops unsent data.
func (c *serverConn) Close() error {
	_ = c.fail(net.ErrClosed) // an earlier error does not make Close fail
	return nil
}

// failed returns why the connection has ended, or nil.
func (c *serverConn) failed() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.err
}

// fail closes the connection, and returns the first reason that it was given.
func (c *serverConn) fail(err error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err == nil {
		c.err = err
		c.changed.Broadcast()
		_ = c.Conn.Close() // err is more informative
	}
	return c.err
}
