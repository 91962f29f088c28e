package stream

import (
	"net"
	"net/netip"

	"github.com/zyremesh/go-zyre/internal/transport/preamble"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	// firstEphemeral is the lowest port that is assigned to a client or to Listen(":0").
	firstEphemeral = 32768
	// maxRetired is how many closed streams WhoIs still knows. A handler of HTTP/2 or gRPC can
	// outlive its connection.
	maxRetired = 4096
)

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

// callers assigns each inbound stream a source port that no other has, and remembers its peer.
// The server chooses the port, so that no client can take over the address of another.
type callers struct {
	byPort  map[uint16]Peer
	retired []uint16 // the ports of closed streams, the oldest first
	last    uint16
}

// add returns a free port. There is one, because maxInbound + maxRetired is below their number.
func (t *callers) add(peer Peer) uint16 {
	if t.byPort == nil {
		t.byPort = map[uint16]Peer{}
	}
	for {
		t.last = nextEphemeral(t.last)
		if _, taken := t.byPort[t.last]; !taken {
			t.byPort[t.last] = peer
			return t.last
		}
	}
}

// retire records that the stream from port has ended.
func (t *callers) retire(port uint16) {
	t.retired = append(t.retired, port)
	if len(t.retired) > maxRetired {
		delete(t.byPort, t.retired[0])
		t.retired = t.retired[1:]
	}
}

func (t *callers) find(remote netip.AddrPort) (Peer, bool) {
	peer, ok := t.byPort[remote.Port()]
	return peer, ok && addressOf(peer.ID, remote.Port()) == remote
}
