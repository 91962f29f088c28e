// Package leaves declares the result of node.Engine.Leaves. That released signature contains this import path, so the
// type cannot be in package discovery/leaves, which has the rules for leaves.
package leaves

// Status describes how far a node's discovery has come.
type Status struct {
	Connected int // leaves that have a session with this node
	Announced int // the most leaves that a peer has reported as connected to itself
	// IsIncomplete is true while more peers are expected. A leaf has not listened for a whole beacon
	// interval yet. For any other node, leaves are still arriving.
	IsIncomplete bool
}
