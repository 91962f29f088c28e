package tunnel

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/link/netif"
)

// Network is a link.Network that dials or listens in its own way. Its Dial may take several round
// trips and applies a timeout to each, so package link applies none to the whole.
type Network struct {
	Base     virtual.Network // nil for the operating system
	DialFunc func(ctx context.Context, address string) (net.Conn, error)
	// ListenFunc may be nil if the network is only dialed.
	ListenFunc func(network, address string) (net.Listener, error)
}

// Dial calls DialFunc.
func (n *Network) Dial(ctx context.Context, _, address string) (net.Conn, error) {
	if n.DialFunc == nil {
		return nil, errors.ErrUnsupported
	}
	return n.DialFunc(ctx, address)
}

// Listen calls ListenFunc.
func (n *Network) Listen(network, address string) (net.Listener, error) {
	if n.ListenFunc == nil {
		return nil, errors.ErrUnsupported
	}
	return n.ListenFunc(network, address)
}

// ListenPacket fails, because only TCP is tunneled.
func (*Network) ListenPacket(_, _ string) (net.PacketConn, error) { return nil, errors.ErrUnsupported }

// Addrs returns the addresses of Base, or nil for the operating system.
func (n *Network) Addrs() []netip.Prefix {
	if n.Base == nil {
		return nil
	}
	return n.Base.Addrs()
}

// Underlying returns Base, so that package virtual finds the simulated host.
func (n *Network) Underlying() virtual.Network { return n.Base }

// keepAlive makes the kernel close an idle connection half a minute after its other end has
// vanished, as on the sockets that package link accepts.
var keepAlive = net.KeepAliveConfig{Enable: true, Idle: 15 * time.Second, Interval: 5 * time.Second, Count: 3}

// DialTCP connects to address within timeout, over base or, if that is nil, the operating system.
func DialTCP(ctx context.Context, base virtual.Network, address string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if base != nil {
		return base.Dial(ctx, "tcp", address)
	}
	return (&net.Dialer{KeepAliveConfig: keepAlive}).DialContext(ctx, "tcp", address)
}

// DialFrom is like DialTCP, but fails unless the connection has the local address from.
func DialFrom(ctx context.Context, base virtual.Network, from netip.Addr, to netip.AddrPort, timeout time.Duration) (net.Conn, error) {
	if base == nil {
		dialer := net.Dialer{Timeout: timeout, LocalAddr: net.TCPAddrFromAddrPort(netip.AddrPortFrom(from, 0))}
		return dialer.DialContext(ctx, "tcp", to.String())
	}
	nc, err := DialTCP(ctx, base, to.String(), timeout)
	if err == nil && netif.AddrPort(nc.LocalAddr()).Addr() != from {
		nc.Close()
		return nil, errors.New("the network uses another local address")
	}
	return nc, err
}

// SurviveOutages changes the keep-alives of nc, so that an outage of that length does not end it.
// The default ones give up after 10 s if the outage begins just before the first of them.
func SurviveOutages(nc net.Conn, outage time.Duration) {
	const intervalsPerOutage = 6
	config := keepAlive
	config.Interval = max(config.Interval, outage/intervalsPerOutage)
	config.Count = intervalsPerOutage + 2 // one at the start of the outage, and one after its end
	if socket, ok := Socket(nc).(keepAliveSetter); ok {
		_ = socket.SetKeepAliveConfig(config) // the connection works without it
	}
}

type keepAliveSetter interface {
	SetKeepAliveConfig(net.KeepAliveConfig) error
}

// SetKeepAliveIdle sets the silence after which nc sends TCP keep-alives, if its socket supports them.
func SetKeepAliveIdle(nc net.Conn, idle time.Duration) {
	const unchanged = -1
	if socket, ok := Socket(nc).(keepAliveSetter); ok {
		config := net.KeepAliveConfig{Enable: true, Idle: idle, Interval: unchanged, Count: unchanged}
		_ = socket.SetKeepAliveConfig(config) // the connection works without it
	}
}

// ListenTCP listens at address, on base or, if that is nil, the operating system.
func ListenTCP(base virtual.Network, address string) (net.Listener, error) {
	if base != nil {
		return base.Listen("tcp", address)
	}
	lc := net.ListenConfig{KeepAliveConfig: keepAlive}
	lc.SetMultipathTCP(false)
	return lc.Listen(context.Background(), "tcp", address)
}

// SourceFor returns the local address that the operating system would use to reach address. It
// sends no packet. It reports false if address is not an IP address with a route.
func SourceFor(address string) (netip.Addr, bool) {
	to, err := netip.ParseAddrPort(address)
	if err != nil {
		return netip.Addr{}, false
	}
	udp, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(to))
	if err != nil {
		return netip.Addr{}, false
	}
	defer udp.Close()
	return udp.LocalAddr().(*net.UDPAddr).AddrPort().Addr().Unmap(), true
}
