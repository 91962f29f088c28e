package zyre

import (
	"context"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
)

// WaitDiscovery blocks until the nodes that were online at Start have entered. A new node has no peers, so
// call it before the first Shout, Publish or service.Mesh.CallAll. These then reach the groups, subscriptions
// and services that those nodes had. It does not consume events.
//
// Like "zyre shout", it listens for other nodes, and waits for each one that it has heard of. It listens for
// about 0.3 s if its first peers are on a wired network, and for 1.2 s on Wi-Fi or if nobody answers. A leaf
// listens for 2.3 s, or for Config.Interval if that is longer. With an Interval of 5 s or more, it stops after
// about 3 s once a gateway has answered its requests for beacons.
//
// It misses a node of which nothing arrives in that time, so use [Node.WaitGroup] or [Node.WaitSubscribers]
// if you know how many receivers there are. If a peer reports that it has leaves, WaitDiscovery waits up to a minute
// for as many to connect, and logs a warning if fewer do.
//
// It returns nil even if nobody is there, or if a node, gossip hub or SWIM seed refuses the connection because it is
// not running. If one of those is still silent after 10 s more, the error matches ErrUnconfirmed and names it. You
// can still send to the other nodes. Both results are final: later calls return them immediately.
//
// Otherwise, the error is ErrClosed or ctx.Err(). After ctx.Err(), the next call continues the wait.
func (n *Node) WaitDiscovery(ctx context.Context) error {
	if n.mu.Reentered() {
		return ErrInCallback
	}
	missing, err := n.initial.Run(ctx, n)
	if missing != "" {
		return errtext.New("zyre: discovery is incomplete: cannot reach "+missing+"; run zyre doctor to find the cause", ErrUnconfirmed)
	}
	return err
}

// peerCount implements hooks.Node.PeerCount.
func (n *Node) peerCount() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.mu.counts.peers
}

// longestRTT implements hooks.Node.LongestRTT.
func (n *Node) longestRTT() (longest time.Duration) {
	for _, p := range n.Peers() {
		longest = max(longest, p.RTT)
	}
	return longest
}
