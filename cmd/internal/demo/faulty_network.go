package demo

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"sync/atomic"
)

// A faultyNetwork is a zyre.Network on the loopback interface. It resets the first outgoing TCP
// connection that carries more than limit bytes, and loses the data beyond that.
type faultyNetwork struct {
	limit int
	lost  atomic.Int64 // the bytes that were written but not sent; 0 until the reset
}

func (f *faultyNetwork) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return &faultyConn{Conn: conn, network: f}, nil
}

func (*faultyNetwork) Listen(network, _ string) (net.Listener, error) {
	return net.Listen(network, "127.0.0.1:0")
}

func (*faultyNetwork) ListenPacket(_, _ string) (net.PacketConn, error) {
	return nil, errors.ErrUnsupported // A beacon would leave the loopback interface.
}

func (*faultyNetwork) Addrs() []netip.Prefix {
	return []netip.Prefix{netip.MustParsePrefix("127.0.0.1/8")}
}

// A faultyConn hides the other methods of its *net.TCPConn, which would let the node bypass Write.
type faultyConn struct {
	net.Conn
	network *faultyNetwork
	written atomic.Int64
}

func (c *faultyConn) CloseWrite() error { return c.Conn.(*net.TCPConn).CloseWrite() }

func (c *faultyConn) Write(p []byte) (int, error) {
	excess := c.written.Load() + int64(len(p)-c.network.limit)
	if excess <= 0 || !c.network.lost.CompareAndSwap(0, excess) {
		n, err := c.Conn.Write(p)
		c.written.Add(int64(n))
		return n, err
	}
	// As on a real network, the sender does not learn from this call that its data is lost.
	_, _ = c.Conn.Write(p[:len(p)-int(excess)])
	_ = c.Conn.(*net.TCPConn).SetLinger(0) // Close then sends a TCP reset.
	_ = c.Close()
	return len(p), nil
}
