// Package reach tells how long the peers of a node may take to connect, for programs that
// would otherwise end before a distant peer has had its turn.
package reach

import (
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// MeetingTime is how long after its start a program waits for nodes that it is Meeting.
	// Some of them can never be reached.
	MeetingTime = 8 * time.Second
	// connectTrips is the number of round trips for an announcement, TCP, a secure handshake
	// and a first request, with some to spare.
	connectTrips = 8
	// maxRTT bounds the delay that a peer can cause by answering late.
	maxRTT = 2 * time.Second
)

// ConnectTime returns how long a new connection with the most distant peer may take.
func ConnectTime(n *zyre.Node) time.Duration { return connectTrips * min(LongestTrip(n), maxRTT) }

// LongestTrip returns the round trip to the most distant peer.
func LongestTrip(n *zyre.Node) time.Duration {
	var longest time.Duration
	for _, p := range n.Peers() {
		longest = max(longest, p.RTT)
	}
	return longest
}

// Meeting reports whether n is connecting with a node that has not entered yet.
func Meeting(n *zyre.Node) bool {
	st := n.Stats()
	return st.Connections > 2*st.Peers // a session has one connection in each direction
}
