package zyre

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/internal/link/loopback"
	"github.com/zyremesh/go-zyre/internal/link/netif"
)

// errLoopbackName is the error of a dial to a host name that another node has supplied, and that
// leads back to this host.
var errLoopbackName = errors.New("the announced host name resolves to the loopback interface: the peer should advertise an IP address")

// dialEndpoint is like dialSocket, but a guarded dial refuses a host name that resolves to the
// loopback interface. The engine has already checked IP addresses.
func (n *Node) dialEndpoint(ctx context.Context, address string, guarded bool) (net.Conn, error) {
	_, notLiteral := netip.ParseAddrPort(address)
	if !guarded || notLiteral == nil {
		return n.dialSocket(ctx, address, guarded)
	}
	if n.network == nil {
		if err := n.checkHostName(ctx, address); err != nil {
			return nil, err
		}
	}
	// Config.Network resolves names itself, and a second DNS answer may differ from the first.
	nc, err := n.dialSocket(ctx, address, guarded)
	if err == nil && loopback.Is(netif.AddrPort(nc.RemoteAddr()).Addr()) {
		nc.Close()
		return nil, errLoopbackName
	}
	return nc, err
}

// checkHostName resolves the host in address, and returns an error if any result is a loopback address.
func (n *Node) checkHostName(ctx context.Context, address string) error {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, n.limits.Handshake)
	defer cancel()
	addrs, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	if slices.ContainsFunc(addrs, loopback.Is) {
		return errLoopbackName
	}
	return err
}
