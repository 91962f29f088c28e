package console

import "github.com/zyremesh/go-zyre/zyre"

// PathText returns the PathLabel of a peer of node.
func PathText(node *zyre.Node, p zyre.Peer) string {
	if p.Relay.IsZero() {
		return p.Path
	}
	relay, _ := node.Peer(p.Relay) // a relay that has left has no name
	return PathLabel(p.Path, p.Relay, relay.Name)
}

// PathLabel returns a path for a table: "direct", "reverse", or "relay" with the name of the
// relay, as in "relay:gateway".
func PathLabel(path string, relay zyre.ID, relayName string) string {
	switch {
	case relay.IsZero():
		return path
	case relayName == "":
		return path + ":" + ShortID(relay)
	}
	return path + ":" + Escape(relayName)
}

// KindLabel returns the cell that marks a leaf in a table, or "" for another node.
func KindLabel(isLeaf bool) string {
	if isLeaf {
		return "leaf"
	}
	return ""
}
