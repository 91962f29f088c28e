package zyre

import (
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/link"
)

// markStranded notifies connections that their local address has disappeared or has returned. own
// contains the current addresses. The caller must hold mu.
func (n *Node) markStranded(own []netip.Prefix) {
	lost := addrsOnlyIn(n.mu.links.recentAddrs, own)
	back := addrsOnlyIn(own, n.mu.links.recentAddrs)
	n.mu.links.recentAddrs = slices.Clone(own)
	if len(lost)+len(back) == 0 {
		return
	}
	for _, c := range n.mailboxesAt(lost) {
		c.Stranded(true)
	}
	for _, c := range n.mailboxesAt(back) {
		c.Stranded(false)
	}
}

// mailboxesAt returns the dialed connections from one of addrs. Over accepted ones, this
// node sends nothing. The caller must hold mu.
func (n *Node) mailboxesAt(addrs []netip.Addr) (conns []*link.Conn) {
	for _, w := range n.mu.links.byID {
		if w.conn != nil && w.link.Dialled() && slices.Contains(addrs, w.conn.Local().Addr().WithZone("")) {
			conns = append(conns, w.conn)
		}
	}
	return conns
}

// addrsOnlyIn returns the addresses of a that are not in b.
func addrsOnlyIn(a, b []netip.Prefix) (addrs []netip.Addr) {
	for _, p := range a {
		addr := p.Addr().Unmap().WithZone("")
		if !slices.ContainsFunc(b, func(q netip.Prefix) bool { return q.Addr().Unmap().WithZone("") == addr }) {
			addrs = append(addrs, addr)
		}
	}
	return addrs
}
