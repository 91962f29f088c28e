// Package loopback recognizes endpoints that lead back to this host. A peer on another host must not
// make a node dial one, because services on the loopback interface trust their local callers.
package loopback

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/zre"
)

// names lists what common hosts files call the loopback interface, besides localhost.
var names = []string{
	"localhost.localdomain", "localhost4", "localhost4.localdomain4",
	"localhost6", "localhost6.localdomain6", "ip6-localhost", "ip6-loopback",
}

// Is reports whether dialing addr reaches the loopback interface, as an unspecified address does too.
func Is(addr netip.Addr) bool {
	addr = addr.WithZone("").Unmap()
	return addr.IsLoopback() || addr.IsUnspecified()
}

// MayBe reports whether the text of ep may stand for the loopback interface. It does not resolve names.
func MayBe(ep zre.Endpoint) bool {
	if addr, isLiteral := ep.Addr(); isLiteral {
		return Is(addr)
	}
	name := strings.TrimRight(strings.ToLower(ep.Host), ".")
	lastLabel := name[strings.LastIndexByte(name, '.')+1:]
	// The C resolver reads 127.1, 0x7f000001 and 0 as addresses. No real name ends in a number.
	isNumeric := strings.Trim(lastLabel, "0123456789") == "" || strings.HasPrefix(lastLabel, "0x")
	return isNumeric || name == "*" || lastLabel == "localhost" || slices.Contains(names, name)
}

// HostOf returns the address on which a node listens if selector, the text of a beacon.Selector, selects
// only loopback, in one address family. Otherwise, it returns "".
func HostOf(selector string) string {
	v4 := false
	v6 := false
	for term := range strings.SplitSeq(selector, ",") {
		switch {
		case term == "lo", strings.HasPrefix(term, "127."):
			v4 = true
		case term == "::1":
			v6 = true
		case !strings.HasPrefix(term, "!"):
			return ""
		}
	}
	switch {
	case v4 && !v6:
		return "127.0.0.1"
	case v6 && !v4:
		return "::1"
	}
	return ""
}
