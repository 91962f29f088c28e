package cli

import "github.com/zyremesh/go-zyre/zyre"

// PathText returns the path of a peer for a table: "direct", "reverse", or "relay" with the
// name of the relay, as in "relay:gateway".
func PathText(node *zyre.Node, p zyre.Peer) string {
	if p.Relay.IsZero() {
		return p.Path
	}
	if relay, ok := node.Peer(p.Relay); ok && relay.Name != "" {
		return p.Path + ":" + Escape(relay.Name)
	}
	return p.Path + ":" + ShortID(p.Relay)
}
