package zyre

import (
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/node"
)

// awaitOnly implements hooks.Node.AwaitOnly.
func (n *Node) awaitOnly(r hooks.Recipients) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.mu.recipients = r
}

// unconfirmedByPeer implements hooks.Node.Unconfirmed.
func (n *Node) unconfirmedByPeer() []node.Unconfirmed {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.mu.engine.Unconfirmed()
}
