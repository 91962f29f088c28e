package pathmtu

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/netif"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zyre"
)

// A probe is one TCP connection to the peer's inbox. It sends a ZMTP greeting and the beginning of
// a command in one packet of the size under test, and then ends its stream. The peer closes the
// connection when it reads that end, which TCP delivers only after the packet. The handshake never
// completes, so a probe needs no key, claims no identity, and cannot affect a session.

const (
	// probeTimeout is how long a probe waits for the peer to close. It must be shorter than the
	// handshake timeout, after which the peer closes in any case. On a LAN, it is long enough for
	// a kernel that detects black holes to retransmit in smaller segments.
	probeTimeout = link.DefaultHandshake - 750*time.Millisecond
	// minDialTimeout allows for one lost SYN.
	minDialTimeout = 1500 * time.Millisecond
	// dialRoundTrips is how many round trips are added to minDialTimeout. Connecting and the
	// greeting need two, and twice as many if the peer has to open the connection.
	dialRoundTrips = 5
	// maxRoundTrip limits how long a peer can make a probe wait by answering PINGs late.
	maxRoundTrip = 2 * time.Second

	greetingSize = 64
	// maxPacket keeps the command of a probe within the limit of peers. It still exceeds the MTU
	// of any path without jumbo frames.
	maxPacket = link.DefaultCommand
	// ethernetMTU is assumed if the local interface is unknown.
	ethernetMTU = 1500
	// The sizes of the IP and TCP headers without options.
	ipv4Headers = 40
	ipv6Headers = 60
)

// A prober opens probes to one peer.
type prober struct {
	dial      func(ctx context.Context, network, address string) (net.Conn, error)
	address   string
	mechanism string // one that differs from the peer's would appear in its diagnostics
	roundTrip time.Duration
}

func newProber(node *zyre.Node, peer *zyre.Peer, address string) *prober {
	p := &prober{dial: new(net.Dialer).DialContext, address: address, mechanism: "NULL", roundTrip: min(peer.RTT, maxRoundTrip)}
	if needsSession(peer) {
		p.dial = node.PeerNetwork(peer.ID).Dial
	} else if network := node.Network(); network != nil {
		p.dial = network.Dial
	}
	if node.Curve() != nil {
		p.mechanism = "CURVE"
	}
	return p
}

// isIndirect reports whether connections to peer need the help of the peer or of a relay.
func isIndirect(peer *zyre.Peer) bool { return peer.Path == "reverse" || peer.Path == "relay" }

// needsSession reports whether peer can be probed only over the route of its session. That includes
// link-local addresses, because an endpoint lacks their zone.
func needsSession(peer *zyre.Peer) bool {
	host := HostOf(peer)
	return isIndirect(peer) || host.Is6() && host.IsLinkLocalUnicast()
}

// A probe is a connection on which the peer has begun to greet.
type probe struct {
	conn      net.Conn
	mechanism string
	took      time.Duration // to connect and to be greeted
	greeted   int           // bytes of the greeting that the peer sent before receiving anything
	unwatch   func() bool
}

// open connects and waits for the first byte of the peer's greeting, because the host of a stopped
// process still accepts connections. The probe is closed when ctx ends.
func (p *prober) open(ctx context.Context) (*probe, error) {
	began := time.Now()
	deadline := began.Add(minDialTimeout + dialRoundTrips*p.roundTrip)
	dialing, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	conn, err := p.dial(dialing, "tcp", p.address)
	if err != nil {
		return nil, err
	}
	c := &probe{conn: conn, mechanism: p.mechanism}
	c.unwatch = context.AfterFunc(ctx, c.reset)
	if err = conn.SetDeadline(deadline); err == nil {
		c.greeted, err = io.ReadAtLeast(conn, make([]byte, greetingSize), 1)
	}
	if err != nil {
		c.close()
		return nil, err
	}
	c.took = time.Since(began)
	return c, nil
}

// try sends one packet on a new connection. See send.
func (p *prober) try(ctx context.Context, size int, timeout time.Duration) Verdict {
	c, err := p.open(ctx)
	if err != nil {
		return Unknown
	}
	return c.send(size, timeout)
}

// send sends a packet of size bytes, including headers, and closes the probe. It returns Drops if
// the peer has not reacted within timeout.
func (c *probe) send(size int, timeout time.Duration) Verdict {
	defer c.close()
	stream, ok := c.conn.(interface{ CloseWrite() error })
	if !ok || c.conn.SetDeadline(time.Now().Add(timeout)) != nil {
		return Unknown
	}
	if _, err := c.conn.Write(payload(c.mechanism, size-c.headers())); err != nil || stream.CloseWrite() != nil {
		return Unknown
	}
	_, err := io.Copy(io.Discard, io.LimitReader(c.conn, maxPacket))
	switch {
	case err == nil:
		return Passes
	case errors.Is(err, os.ErrDeadlineExceeded):
		return Drops
	}
	return Unknown
}

// payload returns size bytes: a greeting, and a command that lacks at least its last byte.
// RFC 23, "Formal Grammar".
func payload(mechanism string, size int) []byte {
	const longCommand = 0x06
	b := make([]byte, size)
	copy(b, "\xff\x00\x00\x00\x00\x00\x00\x00\x00\x7f\x03\x00"+mechanism)
	b[greetingSize] = longCommand
	binary.BigEndian.PutUint64(b[greetingSize+1:], uint64(size))
	return b
}

// headers returns how many bytes IP and TCP add to a segment. Where TCP options are unknown, the
// result is too small, so an estimate errs on the safe side.
func (c *probe) headers() int {
	if c.remote().Is4() {
		return ipv4Headers + optionsSize(tunnel.Socket(c.conn))
	}
	return ipv6Headers + optionsSize(tunnel.Socket(c.conn))
}

func (c *probe) remote() netip.Addr {
	return plain(netif.AddrPort(tunnel.Socket(c.conn).RemoteAddr()).Addr())
}
func (c *probe) local() netip.Addr { return plain(netif.AddrPort(c.conn.LocalAddr()).Addr()) }

func plain(addr netip.Addr) netip.Addr { return addr.Unmap().WithZone("") }

func (c *probe) close() {
	c.unwatch()
	c.reset()
}

// reset closes the connection without leaving the kernel to retransmit a packet that cannot arrive.
func (c *probe) reset() {
	tunnel.ResetOnClose(c.conn)
	_ = c.conn.Close() // nothing depends on the result
}

// interfaceOf returns the name and the MTU of the interface that has addr.
func interfaceOf(addr netip.Addr) (name string, mtu int) {
	all, _ := netif.List() // after an error, the interface is unknown
	for _, i := range all {
		for _, prefix := range i.Addrs {
			if plain(prefix.Addr()) != addr {
				continue
			}
			// Some tunnels report no MTU.
			if details, err := net.InterfaceByIndex(i.Index); err == nil && details.MTU > 0 {
				return i.Name, details.MTU
			}
			return i.Name, ethernetMTU
		}
	}
	return "", ethernetMTU
}
