package zyre

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/reach"
)

func init() {
	reach.LongestTrip = func(node any) time.Duration { return node.(*Node).longestTrip() }
	reach.Meeting = func(node any) bool { return node.(*Node).isMeeting() }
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
	st := n.Stats()
	return st.Connections > 2*st.Peers // A session has one connection in each direction.
}
