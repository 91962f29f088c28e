package zyre

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/node"
)

// A command waits for goodbyeTime plus goodbyeRoundTrips for a peer to read its GOODBYE.
const (
	goodbyeTime       = 250 * time.Millisecond
	goodbyeRoundTrips = 3
)

// flushTimeoutOf returns how long a connection may take to close. When a command's node stops, its
// recipients have acknowledged their messages or timed out, so only GOODBYE is left. The kernel still
// delivers that to a peer that reads it later. The caller must hold mu.
func (n *Node) flushTimeoutOf(conn *link.Conn) time.Duration {
	if n.mu.recipients == nil || n.mu.phase == phaseRunning {
		return flushTimeout
	}
	return min(goodbyeTime+goodbyeRoundTrips*conn.RoundTrip(), flushTimeout)
}

// awaitOnly implements hooks.Node.AwaitOnly.
func (n *Node) awaitOnly(r hooks.Recipients) (unconfirmed func() []node.Unconfirmed) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.mu.recipients = r
	return n.unconfirmedByPeer
}

// unconfirmedByPeer returns the peers that Close has given up on.
func (n *Node) unconfirmedByPeer() []node.Unconfirmed {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.mu.engine.Unconfirmed()
}
