// Package leaves estimates how long the peers of a node may take to connect, so that a program does not
// give up on a distant peer or on a leaf. Leaves spread their dials over a window that depends on their
// number, and a new node waits for that window.
package leaves

import (
	"strconv"
	"time"
)

// Hint returns a suffix for an error about a node that was not found. It is empty unless isLeaf is true.
func Hint(isLeaf bool) string {
	if !isLeaf {
		return ""
	}
	return "; this node is a leaf, and two leaves never connect"
}

// StaticIsLeaf is the warning, and the dial error, of a leaf whose static peer is a leaf too.
const StaticIsLeaf = "the static peer is also a leaf, and two leaves never connect: use the address of a node that is not a leaf"

const (
	// Few is the number of leaves that may dial a node concurrently. It is half of the default of
	// Limits.HalfOpenPerAddr.
	Few = 32

	// timePerLeaf allows 125 new sessions a second, each with two handshakes.
	timePerLeaf = 8 * time.Millisecond
	// MaxWindow limits the delay that a peer can cause by announcing a false number.
	MaxWindow = 10 * time.Second
)

// Window returns the time over which that many leaves spread their dials to one node.
func Window(count int) time.Duration {
	if count <= Few {
		return 0
	}
	return min(time.Duration(count)*timePerLeaf, MaxWindow)
}

// Lag returns how late a node may answer while it is busy with that many leaves.
func Lag(count int) time.Duration { return Window(count) / 2 }

// ParseCount returns the number of leaves that a peer has announced, or 0 if it is malformed.
func ParseCount(text string) int {
	count, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return 0
	}
	return int(count)
}
