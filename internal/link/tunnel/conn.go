// Package tunnel implements the sockets behind reverse connections, relays and the shared inbox
// port: the exchange of a preamble, connections that a node can abort when their path fails,
// listeners that also receive connections from the inbox, and the copying that a relay does.
// Package zyre decides when to use them.
package tunnel

import (
	"crypto/sha256"
	"net"
	"net/netip"
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/internal/link/netif"
	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/zre"
)

// Conn wraps a connection to observe its end, or to give it another remote address.
type Conn struct {
	net.Conn
	remote  net.Addr   // nil for that of the wrapped connection
	counted netip.Addr // see CountedAddr; set only by Relayed
	onClose func()     // may be nil
	once    sync.Once
	onAbort atomic.Pointer[func()]
	kind    atomic.Uint32 // see SetKind
}

// OnClose returns a connection that calls f once, when it is closed or released.
func OnClose(nc net.Conn, f func()) *Conn { return &Conn{Conn: nc, onClose: f} }

// WithRemote returns a connection whose RemoteAddr is remote.
func WithRemote(nc net.Conn, remote netip.AddrPort) *Conn {
	return &Conn{Conn: nc, remote: net.TCPAddrFromAddrPort(remote)}
}

// Relayed returns a connection that appears to come from peer, which relay claims to forward.
func Relayed(nc net.Conn, relay, peer zre.ID) *Conn {
	c := WithRemote(nc, netip.AddrPortFrom(preamble.RelayedAddr(peer), 0))
	sum := sha256.Sum256(append(relay[:], peer[:]...))
	sum[0] = 0xfd
	c.counted = netip.AddrFrom16([16]byte(sum[:]))
	return c
}

// CountedAddr returns the address whose limits nc counts against. For a relayed connection, it is
// a hash of both IDs. The remote address would let a peer with a similar ID, or one that only claims
// to relay, use up the limits of another.
func CountedAddr(nc net.Conn) netip.Addr {
	for c, ok := nc.(*Conn); ok; c, ok = c.Conn.(*Conn) {
		if c.counted.IsValid() {
			return c.counted
		}
	}
	return netif.AddrPort(nc.RemoteAddr()).Addr()
}

// IsRelayed reports whether nc is, or wraps, a result of Relayed.
func IsRelayed(nc net.Conn) bool {
	for c, ok := nc.(*Conn); ok; c, ok = c.Conn.(*Conn) {
		if c.counted.IsValid() {
			return true
		}
	}
	return false
}

// SocketAddr returns the remote address of the socket inside nc, which is the relay's if nc is
// relayed. It returns the zero Addr if that is not an IP address.
func SocketAddr(nc net.Conn) netip.Addr { return netif.AddrPort(Socket(nc).RemoteAddr()).Addr() }

// RemoteAddr returns the address of the other end.
func (c *Conn) RemoteAddr() net.Addr {
	if c.remote != nil {
		return c.remote
	}
	return c.Conn.RemoteAddr()
}

// Close closes the connection.
func (c *Conn) Close() error {
	c.release()
	return c.Conn.Close()
}

// CloseWrite half-closes the connection, or closes it if the socket does not support that.
func (c *Conn) CloseWrite() error { return closeWrite(c) }

func (c *Conn) release() {
	if c.onClose != nil {
		c.once.Do(c.onClose)
	}
}

// Release calls the function that OnClose was given for nc, and leaves the connection open.
func Release(nc net.Conn) {
	if c, ok := nc.(*Conn); ok {
		c.release()
	}
}

// Socket returns the connection inside all wrappers of this package. Reading and writing it
// directly keeps the fast paths of *net.TCPConn. Only nc may be closed.
func Socket(nc net.Conn) net.Conn {
	for {
		c, ok := nc.(*Conn)
		if !ok {
			return nc
		}
		nc = c.Conn
	}
}

// ResetOnClose makes Close abort nc with a TCP reset, if its socket supports that.
func ResetOnClose(nc net.Conn) {
	if socket, ok := Socket(nc).(interface{ SetLinger(seconds int) error }); ok {
		_ = socket.SetLinger(0) // fails only if the connection has ended
	}
}

func closeWrite(nc net.Conn) error {
	if half, ok := Socket(nc).(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nc.Close()
}

// OnAbort makes Set.Abort call f instead of shutting nc down, which would look like a normal end
// of the data to its owner. f must close nc, and must not block.
func OnAbort(nc net.Conn, f func()) {
	for c, ok := nc.(*Conn); ok; c, ok = c.Conn.(*Conn) {
		c.onAbort.Store(&f)
	}
}

// SetKind records the kind of the last preamble on nc, which shows what it carries.
func SetKind(nc net.Conn, kind preamble.Kind) {
	for c, ok := nc.(*Conn); ok; c, ok = c.Conn.(*Conn) {
		c.kind.Store(uint32(kind))
	}
}

// abort makes reads and writes of nc fail, so that its owner closes it. On Linux it must not
// close the descriptor: idle connections wait in epoll, which forgets a closed descriptor without
// waking anybody.
func abort(nc *Conn) {
	if f := nc.onAbort.Load(); f != nil {
		(*f)()
		return
	}
	tcp, ok := Socket(nc).(*net.TCPConn)
	usesEpoll := (runtime.GOOS == "linux" || runtime.GOOS == "android") && !IsPortable
	if !ok || !usesEpoll {
		nc.Close()
		return
	}
	// These fail only if the connection has ended already.
	_ = tcp.SetLinger(0)
	_ = tcp.CloseRead()
	_ = tcp.CloseWrite()
}
