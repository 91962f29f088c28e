package zyre

import (
	"net"

	"github.com/zyremesh/go-zyre/internal/link/netif"
	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/node"
)

// divert handles a connection to the inbox that starts with a preamble. Each handler either takes
// the connection and answers it, or returns why it is refused.
func (n *Node) divert(nc net.Conn, b []byte) {
	p, status := n.checkPreamble(nc, b)
	if status == preamble.OK {
		status = n.dispatchPreamble(nc, &p)
	}
	if status == preamble.OK {
		return
	}
	n.answer(nc, status)
	if status == preamble.Unwanted {
		return // an offer often races with another connection
	}
	n.mu.Lock()
	n.countRefusal(netif.AddrPort(nc.LocalAddr()).Addr())
	n.mu.Unlock()
	n.logLimiter.write(&node.Note{Peer: p.From, Text: "connection refused: " + status.Error(), Info: nc.RemoteAddr().String()})
}

// checkPreamble parses and authenticates a preamble.
func (n *Node) checkPreamble(nc net.Conn, b []byte) (preamble.Preamble, preamble.Status) {
	p, err := preamble.Parse(b)
	if err != nil {
		return p, preamble.Malformed
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.mu.phase.active() || !n.serves(netif.AddrPort(nc.LocalAddr()).Addr()) || !n.mu.engine.VerifyPreamble(&p) {
		return p, preamble.Unauthenticated
	}
	return p, preamble.OK
}

func (n *Node) dispatchPreamble(nc net.Conn, p *preamble.Preamble) preamble.Status {
	switch {
	case isRelayed(nc) && netif.AddrPort(nc.RemoteAddr()).Addr() != preamble.RelayedAddr(p.From):
		return preamble.Unwanted // the sender would appear at the address of another peer
	case p.Kind == preamble.Listener:
		return n.passToListener(nc, p.Port, p.From)
	case p.Kind == preamble.Stream:
		return n.acceptStream(nc, p.From)
	case isRelayed(nc):
		return preamble.Unwanted // it would make a chain of relays, or a relayed path look reverse
	case p.Kind == preamble.Reverse:
		return n.takeReverse(nc, p)
	case p.Kind == preamble.Callback:
		return n.takeCallback(nc, p)
	case p.Kind == preamble.Relay:
		return n.forward(nc, p.From, p.Peer)
	}
	return n.takeRelayed(nc, p.From, p.Peer)
}

// takeRelayed serves a connection that relay forwards from peer.
func (n *Node) takeRelayed(nc net.Conn, relay, peer ID) preamble.Status {
	n.mu.Lock()
	_, hasEntered := n.mu.engine.Route(relay)
	owner := n.ownerOf(relay, tunnel.SocketAddr(nc))
	quota := &n.mu.paths.relayedIn // it has its own lock
	staysOnHost := n.mu.staysOnHost
	n.mu.Unlock()
	if !hasEntered {
		return preamble.Unauthenticated
	}
	if staysOnHost {
		return preamble.Unwanted
	}
	// Any peer can claim to relay, and name a new origin each time.
	if !quota.Take(owner, n.limits.ConnsPerAddr, n.limits.Conns) {
		return preamble.Full
	}
	counted := tunnel.OnClose(nc, func() { quota.Release(owner) })
	if n.answer(counted, preamble.OK) {
		tunnel.Release(nc) // from here on it counts for the peer, and not for the relay's address
		n.inbox.Serve(n.asRelayed(counted, relay, peer), func(conn *link.Conn) {
			n.acceptOn(conn, node.Relayed, relay)
		})
	}
	return preamble.OK
}

// answer answers a preamble, and reports whether nc is still open.
func (n *Node) answer(nc net.Conn, status preamble.Status) bool {
	return tunnel.Answer(nc, status, n.limits.Handshake)
}
