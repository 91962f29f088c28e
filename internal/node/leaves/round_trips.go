package leaves

import "time"

const (
	// connectRoundTrips is the number of round trips for an announcement, TCP, a secure handshake
	// and a first request, with some to spare.
	connectRoundTrips = 8
	// maxRTT limits the delay that a peer can cause by answering late.
	maxRTT = 2 * time.Second
)

// ConnectTime returns how long a new connection may take on a path with this round-trip time.
func ConnectTime(rtt time.Duration) time.Duration {
	return connectRoundTrips * min(rtt, maxRTT)
}
