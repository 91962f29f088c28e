package netif

import (
	"net"
	"net/netip"
	"strings"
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
