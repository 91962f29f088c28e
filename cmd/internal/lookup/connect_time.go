package lookup

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/leaves"
	"github.com/zyremesh/go-zyre/zyre"
)

// LongestPeerRTT returns the round-trip time to the most distant peer.
func LongestPeerRTT(node *zyre.Node) time.Duration {
	var longest time.Duration
	for _, p := range node.Peers() {
		longest = max(longest, p.RTT)
	}
	return longest
}

// ConnectTime returns how long a new connection to the most distant peer may take.
func ConnectTime(node *zyre.Node) time.Duration {
	return leaves.ConnectTime(LongestPeerRTT(node))
}

// IsConnecting reports whether the node is connecting to a peer that has not entered yet.
func IsConnecting(node *zyre.Node) bool { return hooks.Of(node).IsConnecting() }
