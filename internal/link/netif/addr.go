package netif

import (
	"net"
	"net/netip"
	"strings"

	"github.com/zyremesh/go-zyre/internal/link/zone"
)

// AddrPort converts the address of a socket, which may be of any type that prints as ip:port
// or :port. It returns the zero AddrPort for other addresses.
func AddrPort(a net.Addr) netip.AddrPort {
	var at netip.AddrPort
	if known, ok := a.(interface{ AddrPort() netip.AddrPort }); ok {
		at = known.AddrPort()
	}
	if !at.IsValid() && a != nil {
		text := a.String()
		if strings.HasPrefix(text, ":") {
			text = "[::]" + text
		}
		at, _ = netip.ParseAddrPort(text) // zero after an error
	}
	return netip.AddrPortFrom(at.Addr().Unmap(), at.Port())
}

// ZoneSubstitute returns the index of an interface whose name is not valid as the zone of an endpoint, and
// otherwise 0.
func ZoneSubstitute(name string) int {
	if name == "" || zone.IsValid(name) {
		return 0
	}
	ifc, err := net.InterfaceByName(name)
	if err != nil {
		return 0
	}
	return ifc.Index
}
