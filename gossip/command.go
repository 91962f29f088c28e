package gossip

import (
	"github.com/zyremesh/go-zyre/zre"
)

// Command is a request or notification from the node: one of the types below.
type Command interface{ command() }

// Publish sets the endpoint and the key in this node's tuple. If Endpoint is zero, the
// node can't be reached at present, and nothing is published.
type Publish struct {
	Endpoint zre.Endpoint
	Key      string
}

// Met reports that the node has a session with a peer at Endpoint. If the peer does not publish its
// own tuple, for example because it uses only beacons, the engine publishes it.
type Met struct {
	ID       zre.ID
	Endpoint zre.Endpoint
	Key      string
	// Indirect means that the session uses a reverse connection or a relay. Others may be
	// unable to dial Endpoint, so the engine does not publish it.
	Indirect bool
}

// Gone reports that a session has ended, or that a hint did not lead to a connection. Sure is true
// if the peer said goodbye or its process has exited. Untried is true if the node skipped the hint
// because of a limit.
type Gone struct {
	ID      zre.ID
	Sure    bool
	Untried bool
}

// Stop announces that this node is leaving. The engine rejects all later commands.
type Stop struct{}

func (*Publish) command() {}
func (*Met) command()     {}
func (*Gone) command()    {}
func (*Stop) command()    {}
