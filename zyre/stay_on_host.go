package zyre

import (
	"errors"
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/internal/link/tunnel"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// errOffHost is the error of a connection that StayOnHost forbids.
var errOffHost = errors.New("this node connects only to nodes on its own host, and uses no relay")

// StayOnHost restricts the node to direct connections with nodes on this host, for the rest of its life. It
// closes all other connections, so the peers behind them exit, after Config.Expired at the latest.
//
// Selecting the loopback interface is not enough to keep other hosts out, because a relay on this host
// forwards their connections.
func (n *Node) StayOnHost() {
	n.mu.Lock()
	defer n.unlock()
	n.mu.staysOnHost = true
	var barred []ID
	for _, w := range n.mu.links.byID {
		if w.conn != nil && n.isBarred(w.conn.Local().Addr(), w.conn.Remote().Addr()) {
			barred = append(barred, w.peer)
			w.conn.Close()
		}
	}
	n.tunnels.Abort(func(c tunnel.Ends) bool { return !c.Beyond.IsZero() || slices.Contains(barred, c.Neighbor) })
}

// isBarred reports whether StayOnHost forbids a connection. A relayed one has a remote address that belongs to
// no host. The caller must hold mu.
func (n *Node) isBarred(local, remote netip.Addr) bool {
	return n.mu.staysOnHost && leavesHost(local, remote)
}

// leavesHost reports whether a connection leads to another host. A host reaches each of its own addresses from
// that same address.
func leavesHost(local, remote netip.Addr) bool { return !remote.IsLoopback() && remote != local }

// admit returns an error if the node must close a connection that has completed its handshake. The caller must
// hold mu.
func (n *Node) admit(conn *link.Conn) error {
	if n.isBarred(conn.Local().Addr(), conn.Remote().Addr()) {
		return errOffHost
	}
	return n.auth.admit(conn)
}

// keepOnHost removes the paths of d that lead to other hosts, and returns errOffHost if none is left. Host names
// stay, because admit checks where they lead.
func (d *mailboxDial) keepOnHost() error {
	if d.Reverse {
		return nil
	}
	d.Relays = nil
	d.Endpoints = slices.DeleteFunc(d.Endpoints, func(ep zre.Endpoint) bool {
		addr, isLiteral := ep.Addr()
		if !isLiteral || addr.IsLoopback() {
			return false
		}
		source, _ := tunnel.SourceFor(netip.AddrPortFrom(addr, ep.Port).String()) // invalid without a route
		return leavesHost(source, addr)
	})
	if len(d.Endpoints) == 0 {
		return errOffHost
	}
	return nil
}
