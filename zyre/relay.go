package zyre

import (
	"context"
	"net"

	"github.com/zyremesh/go-zyre/internal/transport/preamble"
	"github.com/zyremesh/go-zyre/internal/transport/tunnel"
	"github.com/zyremesh/go-zyre/node"
)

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
	case !n.mu.paths.forwarded.take(from, n.limits.Relayed, n.limits.RelayedPerPeer):
		return preamble.Full
	}
	tunnel.Release(nc) // Limits.Relayed counts it, so it does not use up the limit for this node's own sessions
	n.life.work.Go(func() {
		n.runForward(n.dials.ctx, nc, from, to)
		n.mu.Lock()
		defer n.mu.Unlock()
		n.mu.paths.forwarded.release(from)
	})
	return preamble.OK
}

// runForward connects to the peer to, answers the preamble of nc, and copies bytes until either
// side closes. The two peers run their own handshake, so the relay sees only what an observer of
// the network would.
func (n *Node) runForward(ctx context.Context, nc net.Conn, from, to ID) {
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
	tunnel.Forward(ctx, n.tunnels.Add(nc, from, to), n.tunnels.Add(onward, to, from))
}
