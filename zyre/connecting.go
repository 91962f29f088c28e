package zyre

import (
	"github.com/zyremesh/go-zyre/node"
)

// isConnecting reports whether n is connecting with a node that has not entered yet, or expects to
// discover more nodes because of leaves.
func (n *Node) isConnecting() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.mu.engine.Leaves(n.clock.now()).IsIncomplete {
		return true
	}
	spare := len(n.mu.links.byID) - 2*n.mu.counts.peers // A session has one connection in each direction.
	if spare <= 0 {
		return false
	}
	for _, w := range n.mu.links.byID {
		// A dial of a peer with a reverse or relayed mailbox only looks for a better path.
		if route, hasEntered := n.mu.engine.Route(w.peer); hasEntered && route.Path != node.Direct && w.conn == nil {
			spare--
		}
	}
	return spare > 0
}
