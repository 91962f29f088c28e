package preamble

import (
	"net/netip"

	"github.com/zyremesh/go-zyre/zre"
)

// RelayedAddr returns the address that represents a peer on relayed connections, whose sockets
// lead to the relay. It is in fd00::/8 and derived from the peer's ID, so limits per address
// count each peer separately, and every node uses the same address for it.
func RelayedAddr(peer zre.ID) netip.Addr {
	addr := [16]byte{0xfd}
	copy(addr[1:], peer[:])
	addr[15] ^= peer[15]
	return netip.AddrFrom16(addr)
}
