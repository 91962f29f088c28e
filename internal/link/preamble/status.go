package preamble

import "fmt"

// Status is the byte with which an inbox answers a preamble. Every value but OK is an error,
// after which the inbox closes the connection.
type Status byte

// The answers of an inbox.
const (
	OK Status = iota
	Malformed
	Unauthenticated
	Unwanted
	NoListener
	NoRelay
	UnknownPeer
	Full
	Unreachable
	TooManyStreams
)

var reasons = [...]string{
	OK:              "accepted",
	Malformed:       "malformed preamble",
	Unauthenticated: "the preamble does not belong to a current session, or was replayed",
	Unwanted:        "the connection is not needed, or not allowed on this path",
	NoListener:      "the node has no listener on that port",
	NoRelay:         "the node is not a relay",
	UnknownPeer:     "the relay is not connected to that peer",
	Full:            "the relay is at its limit of connections: see Limits.Relayed and Limits.RelayedPerPeer",
	Unreachable:     "the relay cannot connect to that peer",
	TooManyStreams:  "the peer is at its limit of streams: see Limits.StreamsPerPeer and Limits.Conns",
}

// Error returns the reason for a refusal.
func (s Status) Error() string {
	if int(s) < len(reasons) {
		return reasons[s]
	}
	return fmt.Sprintf("refused with status %d", byte(s))
}
