package zyre

import (
	"context"
	"net"
)

// Listen accepts streams from peers on a virtual port, as in Listen("tcp", ":80"). The port belongs
// to the node: it needs no privileges, opens no socket, and is independent of the host's ports.
// Port 0 chooses a free port. Omit the host: every listener is reachable by peers, so Listen
// rejects "localhost" and loopback addresses.
//
// The listener works with net/http, gRPC and other servers. See Dial for how the connections
// behave. Listeners and streams report a *net.TCPAddr in fd00::/8 that is derived from the node's
// ID. That address is not routable, but Dial and WhoIs accept it.
//
// If the roster has rules, they must grant this node the permission "serve port:N" for port N, or
// "serve port:*" for port 0. If a roster update removes that permission, the listener refuses all
// streams until the permission is restored. The listener closes with the node, and the error of
// Accept then matches both net.ErrClosed and ErrClosed.
//
// The error is a *net.OpError. It matches syscall.EADDRINUSE if the port is in use,
// syscall.EADDRNOTAVAIL if the host is not allowed, roster.ErrDenied if the permission is missing,
// and ErrClosed if the node is closed.
func (n *Node) Listen(network, address string) (net.Listener, error) {
	if n.mu.Reentered() {
		return nil, &net.OpError{Op: "listen", Net: network, Err: ErrInCallback}
	}
	return n.startStreams().Listen(network, address)
}

// Dial opens a stream to a port on which a peer has called Listen, as in Dial(ctx, "tcp",
// "kitchen:80"). It can be used as the DialContext of an http.Transport. ctx applies only to the
// dial, not to the stream.
//
// The host is the name or ID of a node, or the address of its listener. An empty host or
// "localhost" means this node. Names are case-insensitive, but an exact match is preferred. If a
// member of the roster or keyring runs several nodes, its name refers to the first one that listens
// on the port. If no such node is connected, Dial waits up to Limits.Handshake for it, or up to
// three times as long while this node is still connecting to peers. If several nodes match a name,
// Dial ignores those that are no longer alive, as WaitPeer does.
//
// A stream takes the same path as messages, and is encrypted if the mesh uses security. It behaves
// like a TCP connection, and has a method CloseWrite() error. Read returns io.EOF only after the
// other application has called Close or CloseWrite. A stream fails when either node closes, the peer
// exits, the stream's addresses have been unreachable for Config.Expired, or the roster's rules no
// longer allow the stream. It survives shorter outages, and so does Dial. [Node.Close] and
// [Node.Shutdown] still deliver the data that was written. If they cannot, and the application
// had closed the stream, their error matches ErrUnconfirmed. So does that of the stream's Close after a
// failure that no other call has returned.
//
// The error is a *net.OpError. It matches:
//   - ErrUnknownPeer if no node matches the host, or ErrAmbiguousName if several do; an address
//     also matches nodes that had streams recently (see WhoIs),
//   - syscall.ECONNREFUSED if the peer does not listen on the port,
//   - errors.ErrUnsupported if the peer runs another implementation,
//   - roster.ErrDenied if this node lacks the permission "call port:N", or the peer "serve port:N",
//   - ErrClosed if the node is closed, or ctx.Err() if ctx is done.
//
// Dial also fails if either node has reached its Limits.StreamsPerPeer. For each peer, a node runs
// at most 32 outgoing and 64 incoming handshakes concurrently, and further dials wait their turn.
// If the peer closes the connection at its Limits.HalfOpen or HalfOpenPerAddr, which all nodes of a
// host share, Dial retries a few times with backoff.
func (n *Node) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	if n.mu.Reentered() {
		return nil, &net.OpError{Op: "dial", Net: network, Err: ErrInCallback}
	}
	return n.startStreams().Dial(ctx, network, address)
}

// WhoIs returns the node at the other end of a stream, given its remote address, such as
// http.Request.RemoteAddr. The Identity is authenticated by that stream's handshake. Without
// Config.Security, the Identity is zero, and the Peer is not verified. For this node itself, and
// for a peer that has exited, the Peer has only ID and Name.
//
// WhoIs works for all open streams, and for 4096 recently closed ones. It also accepts the address
// of this node or a connected peer without a port. It returns false for other addresses, for a
// member that was removed from the roster, and for an ambiguous address.
//
// A peer can choose an ID that has the same address as another, or reuse the ID of a node that has
// left. An address without a port is ambiguous if it has several IDs or keys, counting connected
// nodes and those that had streams recently. Pass the port if you can: this node gives each incoming
// stream its own. Streams that it dials to one port share an address. If the peer has restarted with
// a new key, that address means the key that has open streams, unless both or neither have some.
func (n *Node) WhoIs(remoteAddr string) (Peer, Identity, bool) {
	streams := n.activeStreams()
	if streams == nil {
		return Peer{}, Identity{}, false
	}
	who, ok := streams.WhoIs(remoteAddr)
	identity, isMember := n.identityOf(who.Key)
	wasRemoved := n.auth != nil && !isMember
	if !ok || wasRemoved {
		return Peer{}, Identity{}, false
	}
	peer, hasEntered := n.Peer(who.ID)
	if !hasEntered || n.keyOf(peer.Headers) != who.Key { // the ID may have passed to another key
		peer = Peer{ID: who.ID, Name: who.Name}
	}
	return peer, identity, true
}
