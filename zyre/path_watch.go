package zyre

import (
	"context"
	"errors"
	"math"
	"net"
	"net/netip"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// A session tests the addresses that it uses. When it leaves them, the other connections there may be
// dead, and TCP would take minutes to notice. Or they may be healthy, because any short outage can move a
// session. So the node probes those addresses: see docs/protocols/paths.md.

const (
	// probeInterval is the time from a successful probe to the next, and probeRetry that from a failed one.
	probeInterval = 10 * time.Second
	probeRetry    = time.Second
	// movedTimeout is how long the old route may take to answer after a session has moved, in addition
	// to probeRoundTrips. It applies only to connections whose owners reconnect, so not to streams.
	movedTimeout    = 2 * time.Second
	probeRoundTrips = 4
	// probeNonce is the number of a callback that no node requests.
	probeNonce = math.MaxUint64
)

// track registers a connection whose route the node watches. See tunnel.Set.Add.
func (n *Node) track(nc net.Conn, neighbor, beyond ID) net.Conn {
	tunnel.SurviveOutages(nc, n.expired)
	return n.tunnels.Add(nc, neighbor, beyond)
}

// sessionMoved tests the routes that a peer's mailbox may have left behind. The caller must hold mu.
func (n *Node) sessionMoved(m *node.Move) {
	if !n.mu.phase.active() {
		return
	}
	n.mu.waiters.changed.Broadcast() // Peer.Endpoint may have changed
	peer := m.Peer
	info, _ := n.mu.engine.Peer(peer)
	timeout := movedTimeout + probeRoundTrips*info.RTT
	if relay := m.From.Relay; !relay.IsZero() && m.To.Path == node.Relayed && relay != m.To.Relay {
		n.life.work.Go(func() { n.testRelay(relay, peer, timeout) })
	}
	// The peer's mailbox follows this node's if it is a reverse connection. Its session resumes.
	n.tunnels.Abort(func(c tunnel.Ends) bool { return c.Kind == preamble.Reverse && isLeftBehind(m, c) })
	port := m.From.Remote.Port()
	since := time.Now().Add(-timeout) // a peer that cannot be dialed moves first, and probes at that time
	for _, hop := range n.tunnels.Hops(peer, func(c tunnel.Ends) bool { return isLeftBehind(m, c) }) {
		n.life.work.Go(func() {
			if n.staysSilent(hop, port, timeout, func() bool { return n.tunnels.WasHeard(hop, since) }) {
				n.tunnels.Abort(func(c tunnel.Ends) bool { return hop.Carries(c) && c.Kind != preamble.Stream })
			}
		})
		n.watchHop(hop, port)
	}
}

// isLeftBehind reports whether c leads to the peer of m, and uses an address that its mailbox has left.
func isLeftBehind(m *node.Move, c tunnel.Ends) bool {
	from := m.From.Remote.Addr()
	to := m.To.Remote.Addr()
	isUnidentifiedAtOldAddr := c.Neighbor.IsZero() && c.Remote == from
	leadsToPeer := c.Neighbor == m.Peer || isUnidentifiedAtOldAddr
	weMoved := m.From.Local != m.To.Local && c.Local == m.From.Local
	peerMoved := from != to && c.Remote != to
	isOnOldRoute := weMoved || peerMoved
	return leadsToPeer && isOnOldRoute
}

// testRelay aborts the connections to peer through relay, unless that can still reach the peer. Streams
// stay open while the relay has a session, because the nodes at both hops watch those.
func (n *Node) testRelay(relay, peer ID, timeout time.Duration) {
	ctx, cancel := context.WithTimeout(n.dials.ctx, timeout)
	defer cancel()
	nc, err := n.openRelayed(ctx, relay, peer)
	if err == nil && n.sendProbe(ctx, nc, peer) || n.dials.ctx.Err() != nil {
		return
	}
	_, isRelayHere := n.route(relay)
	n.tunnels.Abort(func(c tunnel.Ends) bool {
		isWatched := c.Kind == preamble.Stream && isRelayHere
		return c.Neighbor == relay && c.Beyond == peer && !isWatched
	})
}

// hop returns the addresses of a connected link.
func (w *peerConn) hop() tunnel.Hop {
	return tunnel.Hop{Peer: w.peer, Local: w.conn.Local().Addr(), Remote: w.conn.Remote().Addr()}
}

// linkEnded watches the addresses of a link that has closed. The caller must hold mu.
func (n *Node) linkEnded(w *peerConn) {
	if w.conn == nil {
		return
	}
	var port uint16
	if w.link.Dialled() {
		route, _ := n.mu.engine.Route(w.peer)
		port = route.Remote.Port()
	}
	n.watchHop(w.hop(), port)
}

// watchHop probes hop for as long as it needs that, and aborts its connections once it has been silent
// for Config.Expired. port is that of the peer's inbox at hop, or 0 if unknown. The caller must hold mu.
func (n *Node) watchHop(hop tunnel.Hop, port uint16) {
	if !n.hasSession(hop.Peer) || !n.tunnels.StartWatch(hop) {
		return
	}
	n.life.work.Go(func() {
		for pause := probeRetry; clock.Sleep(n.dials.ctx, pause) == nil && n.continueWatch(hop); pause = probeInterval {
			timeout := n.expired
			if route, _ := n.route(hop.Peer); route.Path != node.Direct {
				timeout += probeInterval // it may depend on the peer's probes
			}
			since := time.Now()
			isSettled := func() bool {
				n.mu.Lock()
				defer n.mu.Unlock()
				return n.tunnels.WasHeard(hop, since) || !n.needsWatch(hop)
			}
			if n.staysSilent(hop, port, timeout, isSettled) {
				n.tunnels.Abort(hop.Carries)
			}
		}
	})
}

// continueWatch reports whether hop still needs probes, and otherwise ends its watch.
func (n *Node) continueWatch(hop tunnel.Hop) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.needsWatch(hop) {
		return true
	}
	n.tunnels.EndWatch(hop)
	return false
}

// needsWatch reports whether hop has connections, and its peer has a session that does not use it. The
// caller must hold mu.
func (n *Node) needsWatch(hop tunnel.Hop) bool {
	if !n.hasSession(hop.Peer) || !n.tunnels.Uses(hop) {
		return false
	}
	for _, w := range n.mu.links.byID {
		if w.peer == hop.Peer && w.conn != nil && !w.closed && w.hop() == hop {
			return false
		}
	}
	return true
}

// hasSession reports whether peer has entered, and this node is active. The caller must hold mu.
func (n *Node) hasSession(peer ID) bool {
	_, hasEntered := n.mu.engine.Route(peer)
	return hasEntered && n.mu.phase.active()
}

// staysSilent probes hop, and reports whether timeout passes before a probe succeeds or isSettled returns true.
func (n *Node) staysSilent(hop tunnel.Hop, port uint16, timeout time.Duration, isSettled func() bool) bool {
	ctx, cancel := context.WithTimeout(n.dials.ctx, timeout)
	defer cancel()
	for !isSettled() {
		if ctx.Err() != nil {
			return n.dials.ctx.Err() == nil
		}
		if n.probe(ctx, hop, port) {
			break
		}
		_ = clock.Sleep(ctx, probeRetry) // the loop checks ctx
	}
	return false
}

// probe reports whether a new connection can use the addresses of hop. It does not matter who accepts it:
// a host that has taken over the address resets the old connections.
func (n *Node) probe(ctx context.Context, hop tunnel.Hop, port uint16) bool {
	route, _ := n.route(hop.Peer)
	if port == 0 {
		port = route.Remote.Port()
	}
	if port == 0 { // the route is relayed
		peer, _ := n.Peer(hop.Peer)
		endpoint, _ := zre.ParseEndpoint(peer.Endpoint) // without a port, the dial fails
		port = endpoint.Port
	}
	nc, err := tunnel.DialFrom(ctx, n.network, hop.Local, netip.AddrPortFrom(hop.Remote, port), n.limits.Handshake)
	if err != nil {
		return false
	}
	if route.Preambles {
		n.sendProbe(ctx, nc, hop.Peer)
	} else {
		nc.Close()
	}
	return true
}

// sendProbe shows peer that the route of nc works, and closes nc. It reports whether the peer has answered.
func (n *Node) sendProbe(ctx context.Context, nc net.Conn, peer ID) bool {
	defer nc.Close()
	err := n.sendPreamble(ctx, nc, peer, preamble.Preamble{Kind: preamble.Callback, Number: probeNonce})
	return errors.Is(err, preamble.Unwanted)
}

// abortRelayed aborts the relayed connections that depend on a peer which has fallen silent, or is
// no longer allowed. After other exits they may still carry last messages. The caller must hold mu.
func (n *Node) abortRelayed(exit *Event) {
	n.mu.paths.forwarded.peerExited(exit.Peer)
	if exit.Reason == ReasonExpired || exit.Reason == ReasonRevoked {
		n.tunnels.Abort(func(c tunnel.Ends) bool { return c.Neighbor == exit.Peer && !c.Beyond.IsZero() })
	}
}
