// Package peerwait estimates how long the peers of a node may take to connect, so that a program does not
// give up on a distant peer or on a leaf. Leaves spread their dials over a window that depends on their
// number, and a new node waits for that window.
package peerwait

import (
	"strconv"
	"time"
)

// LeafHint returns a suffix for an error about a node that was not found. It is empty unless isLeaf is true.
func LeafHint(isLeaf bool) string {
	if !isLeaf {
		return ""
	}
	return "; this node is a leaf, and two leaves never connect"
}

// StaticIsLeaf is the warning, and the dial error, of a leaf whose static peer is a leaf too.
const StaticIsLeaf = "the static peer is also a leaf, and two leaves never connect: use the address of a node that is not a leaf"

const (
	// FewLeaves is the number of leaves that may dial a node concurrently. It is half of the default of
	// Limits.HalfOpenPerAddr.
	FewLeaves = 32

	// timePerLeaf allows 125 new sessions a second, each with two handshakes.
	timePerLeaf = 8 * time.Millisecond
	// MaxLeafWindow limits the delay that a peer can cause by announcing a false number.
	MaxLeafWindow = 10 * time.Second
)

// LeafWindow returns the time over which that many leaves spread their dials to one node.
func LeafWindow(count int) time.Duration {
	if count <= FewLeaves {
		return 0
	}
	return min(time.Duration(count)*timePerLeaf, MaxLeafWindow)
}

// LeafLag returns how late a node may answer while it is busy with that many leaves.
func LeafLag(count int) time.Duration { return LeafWindow(count) / 2 }

// ParseLeafCount returns the number of leaves that a peer has announced, or 0 if it is malformed.
func ParseLeafCount(text string) int {
	count, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return 0
	}
	return int(count)
}

// LeafStatus describes how far a node's discovery has come.
type LeafStatus struct {
	Connected int // leaves that have a session with this node
	Announced int // the most leaves that a peer has reported as connected to itself
	// IsIncomplete is true while more peers are expected. A leaf has not listened for a whole beacon
	// interval yet. For any other node, leaves are still arriving.
	IsIncomplete bool
}
