// Package peerwait estimates how long the peers of a node may take to connect, for programs that
// would otherwise exit before a distant peer has connected.
package peerwait

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// StartupTime is how long after its start a program waits while IsConnecting is true. It is
	// limited because some discovered nodes can never be reached.
	StartupTime = 8 * time.Second
	// connectRoundTrips is the number of round trips for an announcement, TCP, a secure handshake
	// and a first request, with some to spare.
	connectRoundTrips = 8
	// maxRTT limits the delay that a peer can cause by answering late.
	maxRTT = 2 * time.Second
)

// LongestRTT returns the round-trip time to the most distant peer.
func LongestRTT(node *zyre.Node) time.Duration {
	var longest time.Duration
	for _, p := range node.Peers() {
		longest = max(longest, p.RTT)
	}
	return longest
}

// ConnectTime returns how long a new connection to the most distant peer may take.
func ConnectTime(node *zyre.Node) time.Duration {
	return connectRoundTrips * min(LongestRTT(node), maxRTT)
}

// IsConnecting reports whether the node is connecting to a peer that has not entered yet.
func IsConnecting(node *zyre.Node) bool { return hooks.Of(node).IsConnecting() }
