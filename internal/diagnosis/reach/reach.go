// Package reach tells how long the peers of a node may take to connect, for programs that
// would otherwise end before a distant peer has had its turn. It also has the codes and advice
// that Node.Diagnose and the commands share for peers that cannot be dialed.
package reach

import (
	"time"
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

// These functions take a *zyre.Node. Package zyre sets them.
var (
	// LongestTrip returns the round trip to the most distant peer.
	LongestTrip func(node any) time.Duration
	// Meeting reports whether the node is connecting with one that has not entered yet.
	Meeting func(node any) bool
)

// ConnectTime returns how long a new connection of a *zyre.Node with its most distant peer may take.
func ConnectTime(node any) time.Duration { return connectTrips * min(LongestTrip(node), maxRTT) }
