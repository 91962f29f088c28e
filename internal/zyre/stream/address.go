package stream

import (
	"net"
	"net/netip"

	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/zre"
)

// firstEphemeral is the lowest port that is assigned to a client or to Listen(":0").
const firstEphemeral = 32768

// addressOf returns the virtual address of a node's port. It is an IP address, so that code which
// expects a *net.TCPAddr works, but no packet is ever sent to it.
func addressOf(id zre.ID, port uint16) netip.AddrPort {
	return netip.AddrPortFrom(preamble.RelayedAddr(id), port)
}

func tcpAddr(id zre.ID, port uint16) *net.TCPAddr {
	return net.TCPAddrFromAddrPort(addressOf(id, port))
}

// nextEphemeral returns the ephemeral port that follows port, and wraps around.
func nextEphemeral(port uint16) uint16 { return max(port+1, firstEphemeral) }

// splitAddress parses the arguments of Listen and Dial. The port may be a service name.
func splitAddress(network, address string) (host string, port uint16, err error) {
	if network != "tcp" && network != "tcp4" && network != "tcp6" {
		return "", 0, net.UnknownNetworkError(network)
	}
	host, service, err := net.SplitHostPort(address)
	if err != nil {
		return "", 0, err
	}
	number, err := net.LookupPort("tcp", service)
	return host, uint16(number), err
}

// namedAddr is an address as the caller wrote it, for errors.
type namedAddr string

func (namedAddr) Network() string  { return "tcp" }
func (a namedAddr) String() string { return string(a) }
