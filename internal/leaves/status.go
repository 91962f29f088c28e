// Package leaves declares the result of node.Engine.Leaves. That released signature contains this import path, so the
// type cannot be in package discovery/leaves, which has the rules for leaves.
package leaves

// Status describes how far a node's discovery has come.
type Status struct {
	Connected int // leaves that have a session with this node
	Announced int // the most leaves that a peer has reported as connected to itself
	// IsIncomplete is true while more peers are expected. On a leaf, it is AwaitsAnswers once a peer has entered
	// whose beacons are prompt, and AwaitsBeacons until then. For any other node, leaves are still arriving.
	IsIncomplete bool
	// AwaitsAnswers is true until the nodes that answer a new leaf's requests for beacons have had time to do so.
	AwaitsAnswers bool
	// AwaitsBeacons is true until a new leaf has also listened for a whole beacon interval. Nodes on 0.7.0 and
	// earlier do not answer requests.
	AwaitsBeacons bool
}
