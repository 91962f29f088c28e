package hooks

import "github.com/zyremesh/go-zyre/zre"

// Origins is a snapshot of how a node has found its peers. It shows what has become of an earlier Pending.
type Origins struct {
	Peers map[zre.ID]Origin // the peers that have entered
	// Handshakes has the remote addresses of the incoming connections that have not identified themselves.
	Handshakes []string
	// NodeAt has the node that has answered at a Pending.Address, or has completed one of Handshakes.
	NodeAt map[string]zre.ID
}

// Origin is the part that a peer plays in discovery.
type Origin struct {
	IsHeard      bool // its beacons arrive
	IsIntroduced bool // a hub, SWIM or a relay has announced it
	IsRelay      bool // it has introduced other nodes
	IsLeaf       bool
}
