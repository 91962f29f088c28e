package zyre

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/link/budget"
	"github.com/zyremesh/go-zyre/internal/link/netif"
	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
	"github.com/zyremesh/go-zyre/node"
)

const (
	// A preamble can overtake the HELLO whose token signs it, and a busy inbox evicts connections
	// whose preamble it has not read yet. The preamble is then repeated on a new connection, with
	// jitter and exponential backoff. An inbox that is full also closes
	// connections without an answer, so all pauses together last less than a second.
	preambleTries = 5

	// A connection that another node has to open takes several steps, each of which may take
	// Limits.Handshake. A callback needs the request, TCP and a preamble; a relay may need a
	// callback and a preamble of its own.
	callbackSteps = 3
	relaySteps    = callbackSteps + 2

	// callbackDelay is how long a dial of a direct peer may take before this node also requests a callback.
	// It is also the time until the first repetition of that request.
	callbackDelay = time.Second
)

// pathTable has the state of reverse and relayed connections. Guarded by Node.mu.
type pathTable struct {
	offered   net.Conn // the reverse connection of the current Step, until a dial takes it
	callbacks callbacks
	forwarded relayTable
	relayedIn budget.Quota // connections that relays forward to this node, by the owner of the relay
	listeners map[uint16]*portListener
}

var preambleBackoff = backoff.Policy{First: 25 * time.Millisecond, Max: 200 * time.Millisecond}

// openInbox returns a connection to the inbox of an entered peer, on the route of its mailbox,
// after the peer has accepted the preamble p.
func (n *Node) openInbox(ctx context.Context, peer ID, p preamble.Preamble) (net.Conn, error) {
	for try := 1; ; try++ {
		nc, err := n.connectInbox(ctx, peer, p.Kind)
		if err != nil {
			return nil, err
		}
		if err = n.sendPreamble(ctx, nc, peer, p); err == nil {
			return nc, nil
		}
		isUnanswered := ctx.Err() == nil && closedWithoutAnswer(err)
		isLastTry := try == preambleTries
		if isUnanswered && isLastTry {
			return nil, fmt.Errorf("the peer keeps closing connections; it may have reached Limits.HalfOpenPerAddr, "+
				"HalfOpen, ConnsPerAddr or Conns: %w", err)
		}
		mayRetry := isUnanswered || errors.Is(err, preamble.Unauthenticated)
		if !mayRetry || isLastTry {
			return nil, err
		}
		delay := preambleBackoff.After(try - 1)
		if clock.Sleep(ctx, delay+rand.N(delay)) != nil {
			return nil, context.Cause(ctx)
		}
	}
}

// closedWithoutAnswer reports whether an error of sendPreamble means that the other end has closed
// or reset the connection. It rules out the other causes, because each operating system and Network
// has its own error for a reset.
func closedWithoutAnswer(err error) bool {
	_, isAnswer := errors.AsType[preamble.Status](err)
	failure, isNetError := errors.AsType[net.Error](err)
	isTimeout := isNetError && failure.Timeout()
	isLocal := errors.Is(err, ErrUnknownPeer) || errors.Is(err, net.ErrClosed)
	return !isAnswer && !isTimeout && !isLocal
}

// connectInbox returns a connection to a peer's inbox for a preamble of the given kind.
func (n *Node) connectInbox(ctx context.Context, peer ID, kind preamble.Kind) (net.Conn, error) {
	route, ok := n.route(peer)
	endsAtPeer := kind == preamble.Listener || kind == preamble.Stream
	switch {
	case !ok:
		return nil, ErrUnknownPeer
	case route.Path == node.Reverse:
		return n.awaitCallback(ctx, peer, route)
	case route.Path == node.Relayed && endsAtPeer:
		return n.openRelayed(ctx, route.Relay, peer)
	case route.Path == node.Relayed:
		return nil, errors.New("the peer is reached through a relay, and relays cannot be chained")
	}
	return n.dialOrCallBack(ctx, peer, route, kind == preamble.Relay)
}

// dialOrCallBack dials the inbox of a direct peer. If that hangs, it also asks the peer to connect: the
// route is as old as the session, and a firewall may have been turned on since.
func (n *Node) dialOrCallBack(ctx context.Context, peer ID, route node.Route, guarded bool) (net.Conn, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	calledBack := make(chan net.Conn, 1)
	fallback := time.AfterFunc(callbackDelay, func() {
		nc, err := n.awaitCallback(ctx, peer, route)
		if err == nil {
			cancel()
		}
		calledBack <- nc
	})
	dialed, err := n.dialSocket(ctx, route.Remote.String(), guarded)
	cancel()
	if !fallback.Stop() {
		if nc := <-calledBack; nc != nil {
			if err == nil {
				dialed.Close()
			}
			return nc, nil
		}
	}
	if err != nil {
		return nil, err
	}
	return n.track(dialed, peer, ID{}), nil
}

// openRelayed returns a connection to the inbox of peer, which relay forwards.
func (n *Node) openRelayed(ctx context.Context, relay, peer ID) (net.Conn, error) {
	nc, err := n.openInbox(ctx, relay, preamble.Preamble{Kind: preamble.Relay, Peer: peer})
	if err != nil {
		return nil, fmt.Errorf("relay %.6s: %w", relay, err)
	}
	return n.asRelayed(nc, relay, peer), nil
}

// asRelayed tracks a connection that relay forwards, and makes it appear to come from peer.
func (n *Node) asRelayed(nc net.Conn, relay, peer ID) net.Conn {
	return tunnel.Relayed(n.track(nc, relay, peer), relay, peer)
}

// isRelayed reports whether nc comes from asRelayed.
func isRelayed(nc net.Conn) bool {
	return netif.AddrPort(nc.RemoteAddr()) != netif.AddrPort(tunnel.Socket(nc).RemoteAddr())
}

// sendPreamble signs p, sends it to peer and waits for the answer. After an error, nc is closed.
func (n *Node) sendPreamble(ctx context.Context, nc net.Conn, peer ID, p preamble.Preamble) error {
	n.mu.Lock()
	isSigned := n.mu.engine.SignPreamble(peer, &p)
	n.mu.Unlock()
	if !isSigned {
		nc.Close()
		return ErrUnknownPeer
	}
	tunnel.SetKind(nc, p.Kind)
	timeout := n.limits.Handshake
	if p.Kind == preamble.Relay {
		timeout *= relaySteps
	}
	return tunnel.Request(ctx, nc, &p, timeout)
}

// route returns the route to an entered peer of a running node.
func (n *Node) route(peer ID) (node.Route, bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	route, ok := n.mu.engine.Route(peer)
	return route, ok && n.mu.phase.active() && !n.isBarred(route.Local, route.Remote.Addr())
}

// ownerOf returns who the connections of a peer at addr are counted for. The caller must hold mu.
func (n *Node) ownerOf(peer ID, addr netip.Addr) fairshare.Owner {
	var key curve.Key
	if _, hasEntered := n.mu.engine.Route(peer); hasEntered { // until then, the guard may have the key of the ID's last user
		key = n.auth.guardOrNil().Key(peer)
	}
	return fairshare.OwnerOf(key, addr)
}
