package zyre

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/diagnosis/reach"
	"github.com/zyremesh/go-zyre/node"
)

func init() {
	reach.LongestTrip = func(n any) time.Duration { return n.(*Node).longestTrip() }
	reach.Meeting = func(n any) bool { return n.(*Node).isMeeting() }
}

// longestTrip returns the round trip to the most distant peer.
func (n *Node) longestTrip() time.Duration {
	var longest time.Duration
	for _, p := range n.Peers() {
		longest = max(longest, p.RTT)
	}
	return longest
}

// isMeeting reports whether n is connecting with a node that has not entered yet.
func (n *Node) isMeeting() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	spare := len(n.links) - 2*n.counts.peers // A session has one connection in each direction.
	if spare <= 0 {
		return false
	}
	for _, w := range n.links {
		// A dial of a peer with a reverse or relayed mailbox only looks for a better path.
		if route, hasEntered := n.engine.Route(w.peer); hasEntered && route.Path != node.Direct && w.conn == nil {
			spare--
		}
	}
	return spare > 0
}
