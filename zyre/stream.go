package zyre

import (
	"context"
	"net"
)

// Listen accepts streams from peers on a virtual port, as in Listen("tcp", ":80"). The port belongs
// to the node: it needs no privileges, opens no socket, and is independent of the host's ports.
// Port 0 chooses a free one. The listener works with net/http, gRPC and other servers, and its Addr
// is a *net.TCPAddr that peers can pass to Dial. See Dial for how the connections behave.
//
// If the roster has rules, they must grant this node the permission "serve port:80". If a roster
// update removes that permission, the listener refuses all streams until the permission is
// restored. The listener closes with the node, and the error of Accept then matches both
// net.ErrClosed and ErrClosed.
//
// The error is a *net.OpError. It matches syscall.EADDRINUSE if the port is in use,
// roster.ErrDenied without permission, and ErrClosed if the node is closed.
func (n *Node) Listen(network, address string) (net.Listener, error) {
	if n.mu.Reentered() {
		return nil, &net.OpError{Op: "listen", Net: network, Err: ErrInCallback}
	}
	return n.startStreams().Listen(network, address)
}

// Dial opens a stream to a port on which a peer has called Listen, as in Dial(ctx, "tcp",
// "kitchen:80"). It fits the DialContext field of http.Transport. The host is the name or ID of a
// peer or of this node, or the address of its listener. If no such peer is connected, Dial waits up
// to Limits.Handshake for it to appear. The wait is three times as long while the node is still
// connecting to peers. ctx limits only the dial.
//
// A stream takes the same path as messages, and is encrypted if the mesh is. It behaves like a TCP
// connection, and has a method CloseWrite() error. If it is encrypted, Read returns io.EOF only
// after the other application has called Close or CloseWrite. A stream fails when either node
// closes, the peer exits or changes its address, or the roster's rules no longer allow the stream.
// [Node.Close] and [Node.Shutdown] still deliver the data that was written.
//
// The error is a *net.OpError. It matches
//   - ErrUnknownPeer or ErrAmbiguousName unless the host names exactly one node,
//   - syscall.ECONNREFUSED if the peer does not listen on the port,
//   - errors.ErrUnsupported if the peer runs an older release or another implementation,
//   - roster.ErrDenied unless this node has "call port:80" and the peer "serve port:80",
//   - ErrClosed if the node is closed, or the error of ctx.
//
// Dial also fails if either node has reached its Limits.StreamsPerPeer.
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
// WhoIs knows all open streams, and the last 4096 accepted ones that have ended. It returns false
// for other addresses, and for a member that was removed from the roster.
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
