package zyre

import (
	"context"
	"net"

	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
	"github.com/zyremesh/go-zyre/node"
)

// orphanSteps is how many times Limits.Handshake a relay waits for more data from a peer that has
// exited. The other end of a stream waits once, and the relay must not give up before it.
const orphanSteps = 2

// forward starts to relay nc, a connection of the peer from, to the peer to. A relay connects only
// to its own peers, on the routes that it already uses, and never to an address that it is given.
func (n *Node) forward(nc net.Conn, from, to ID) preamble.Status {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case !n.isRelay || !n.mu.phase.active():
		return preamble.NoRelay
	case !n.mu.engine.Forwards(from) || !n.mu.engine.Forwards(to):
		return preamble.UnknownPeer
	}
	origin := relayedNode{from, n.ownerOf(from, tunnel.SocketAddr(nc))}
	route, _ := n.mu.engine.Route(to)
	target := relayedNode{to, n.ownerOf(to, route.Remote.Addr())}
	if !n.mu.paths.forwarded.hasRoom(origin, target, &n.limits) {
		return preamble.Full
	}
	ctx, cancel := context.WithCancel(n.dials.ctx)
	c := &relayedConn{origin: relayedEnd{relayedNode: origin}, target: relayedEnd{relayedNode: target}, cancel: cancel}
	n.mu.paths.forwarded.add(c)
	tunnel.Release(nc) // Limits.Relayed counts it, so it does not use up the limit for this node's own sessions
	n.life.work.Go(func() {
		defer cancel()
		n.runForward(ctx, nc, c)
		n.mu.Lock()
		defer n.mu.Unlock()
		n.mu.paths.forwarded.remove(c)
	})
	return preamble.OK
}

// runForward connects to the target of c, answers the preamble of nc, and copies bytes until either
// side closes. The two peers run their own handshake, so the relay sees only what an observer of
// the network would.
func (n *Node) runForward(ctx context.Context, nc net.Conn, c *relayedConn) {
	from := c.origin.id
	to := c.target.id
	onward, err := n.openInbox(ctx, to, preamble.Preamble{Kind: preamble.Relayed, Peer: from})
	if err != nil {
		n.answer(nc, preamble.Unreachable)
		n.logLimiter.write(&node.Note{Peer: to, Text: "cannot relay a connection to the peer", Info: err.Error()})
		return
	}
	if !n.answer(nc, preamble.OK) {
		onward.Close()
		return
	}
	timeout := orphanSteps * n.limits.Handshake
	origin := c.origin.side.Attach(n.track(nc, from, to), timeout)
	target := c.target.side.Attach(n.track(onward, to, from), timeout)
	tunnel.Forward(ctx, origin, target)
}
