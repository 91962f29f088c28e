// Package budget divides a node's memory and connections among its peers. One key can run any
// number of nodes, so everything is counted for an Owner instead of a node ID.
package budget

import (
	"net/netip"

	"github.com/zyremesh/go-zyre/curve"
)

// Owner is who a resource is counted for: an authenticated key, or otherwise an address. Owners
// can be compared with ==.
type Owner struct {
	key     curve.Key
	network netip.Addr
}

// OwnerOf returns the owner of a connection. key is zero unless the connection has authenticated
// one. addr must be the remote address of a socket, because a peer chooses its relayed address.
func OwnerOf(key curve.Key, addr netip.Addr) Owner {
	if !key.IsZero() {
		return Owner{key: key}
	}
	return Owner{network: NetworkOf(addr)}
}

// HasKey reports whether o has authenticated with key.
func (o Owner) HasKey(key curve.Key) bool { return !key.IsZero() && o.key == key }

// NetworkOf returns the value under which an address is counted: the address itself for IPv4, and
// its /64 network for IPv6, where one host can use any address in the network.
func NetworkOf(addr netip.Addr) netip.Addr {
	if !addr.Is6() {
		return addr
	}
	network, err := addr.Prefix(64)
	if err != nil {
		return addr
	}
	return network.Addr().WithZone(addr.Zone())
}
