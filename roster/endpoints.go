package roster

import (
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/link/netif"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// invitationEndpoints returns where a device can dial node: see Invitation.Peers.
func invitationEndpoints(node *zyre.Node) []string {
	endpoints := node.Endpoints()
	inbox, err := netip.ParseAddrPort(node.Diagnose().Inbox.Address)
	if err != nil || node.Network() != nil {
		return endpoints
	}
	interfaces, _ := netif.List() // if the host forbids this, the node's own endpoints suffice
	return addEndpoints(endpoints, inbox, interfaces, node.Serves)
}

// addEndpoints inserts the endpoints that a node accepts but does not announce: those on a VPN,
// and those that Config.Advertise has replaced. They precede link-local and loopback addresses.
func addEndpoints(endpoints []string, inbox netip.AddrPort, interfaces []netif.Interface, serves func(netip.Addr) bool) []string {
	bound := inbox.Addr().Unmap()
	var more []string
	for _, ifc := range interfaces {
		if ifc.Flags&net.FlagUp == 0 {
			continue
		}
		for _, prefix := range ifc.Addrs {
			addr := prefix.Addr().Unmap()
			isCoveredByWildcard := bound.IsUnspecified() && !netif.IsInternal(ifc.Name)
			listens := addr == bound || isCoveredByWildcard
			endpoint := zre.Endpoint{Host: addr.String(), Port: inbox.Port()}.String()
			if listens && addr.IsGlobalUnicast() && serves(addr) && !slices.Contains(endpoints, endpoint) {
				more = append(more, endpoint)
			}
		}
	}
	at := slices.IndexFunc(endpoints, func(text string) bool {
		endpoint, _ := zre.ParseEndpoint(text) // the node has formatted it
		addr, isLiteral := endpoint.Addr()
		return isLiteral && !addr.IsGlobalUnicast()
	})
	if at < 0 {
		at = len(endpoints)
	}
	return slices.Insert(endpoints, at, more...)
}

// dialNewcomers makes codeNode dial those of peers that are not members yet. So an inviter that
// accepts no connections can still reach the device.
func dialNewcomers(codeNode *zyre.Node, peers []string, dir rosterfile.Dir, name string) error {
	r, err := dir.Load()
	if err != nil {
		return err
	}
	for _, peer := range peers {
		_, keyText, _ := strings.Cut(peer, "|")
		key, _ := curve.ParseKey(keyText) // Connect reports a malformed key
		// After a join that failed halfway, the roster already lists the device under its name.
		if _, listed := r.Policy.Member(key); listed && !r.Policy.HasName(key, name) {
			continue
		}
		if err := codeNode.Connect(peer); err != nil {
			return err
		}
	}
	return nil
}
