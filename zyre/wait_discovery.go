package zyre

import (
	"context"
	"time"

	"github.com/zyremesh/go-zyre/internal/text/errtext"
)

// WaitDiscovery blocks until the nodes that were online at Start have entered. A new node has no peers, so
// call it before the first Shout, Publish or service.Mesh.CallAll. These then reach the groups, subscriptions
// and services that those nodes had. It does not consume events.
//
// It follows the rule of the zyre commands: it listens for other nodes, and waits for each one that it has heard
// of. That takes about 0.3 s on a wired network, and 1.2 s on Wi-Fi. If nobody is there, it returns nil after
// 1.2 s. A node whose beacons are all lost during that time is missed, so use [Node.WaitGroup] or
// [Node.WaitSubscribers] if you know how many receivers there are. Leaves can extend the wait by up to a minute.
// Only their number is known, so a missing leaf causes a warning in the log instead of an error.
//
// If a known node, gossip hub or SWIM seed has neither answered nor refused after 10 s more, the error matches
// ErrUnconfirmed and names it. You can still send to the others. Once a call has finished its wait, later calls
// return the same result immediately. Until then, the error may also be ErrClosed or ctx.Err(), and the next call
// continues the wait.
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
