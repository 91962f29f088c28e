package node

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/zre"
)

// A loopback endpoint leads every host to itself. If a peer on another host could supply one, it
// could make this node connect to services that listen only on loopback.

// loopbackNames are the names that hosts files commonly give to the loopback interface.
var loopbackNames = []string{
	"localhost", "localhost.localdomain", "localhost4", "localhost4.localdomain4",
	"localhost6", "localhost6.localdomain6", "ip6-localhost", "ip6-loopback",
}

// mayBeLoopback reports whether the text of ep may stand for the loopback interface. The engine
// cannot resolve names, so the driver checks the others: see Dial.Guarded.
func mayBeLoopback(ep zre.Endpoint) bool {
	if addr, isLiteral := ep.Addr(); isLiteral {
		addr = addr.Unmap()
		return addr.IsLoopback() || addr.IsUnspecified()
	}
	name := strings.TrimRight(strings.ToLower(ep.Host), ".")
	lastLabel := name[strings.LastIndexByte(name, '.')+1:]
	// The C resolver reads 127.1, 0x7f000001 and 0 as addresses. No real name ends in a number.
	isNumeric := strings.Trim(lastLabel, "0123456789") == "" || strings.HasPrefix(lastLabel, "0x")
	return isNumeric || name == "*" || lastLabel == "localhost" || slices.Contains(loopbackNames, name)
}

// isThisHost reports whether a connection with the remote address addr stays on this host.
func (e *Engine) isThisHost(addr netip.Addr) bool {
	return addr.IsLoopback() || e.ownsAddr(addr.WithZone(""))
}
