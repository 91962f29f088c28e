package waitrule

import "github.com/zyremesh/go-zyre/internal/hooks"

// A Scope says whom a Wait still waits for once it has a recipient.
type Scope struct {
	certain   bool // pending nodes that are known to be recipients
	possible  bool // pending nodes that may be recipients
	newcomers bool // nodes that are about to answer our first beacon: see QuietTime
	unheard   bool // leaves, and nodes whose beacons were lost
}

// The scopes.
var (
	// One is for a command that needs any one recipient, or the node with a full ID.
	One = Scope{}
	// Named is for a command that names a node. A second node would make the name ambiguous.
	Named = Scope{certain: true, newcomers: true}
	// AllNamed is for a command that names a member or devices, and addresses all their nodes.
	AllNamed = Scope{certain: true, newcomers: true, unheard: true}
	// Known is like All, but does not listen for more nodes.
	Known = Scope{certain: true, possible: true}
	// All is for a command that addresses every recipient.
	All = Scope{certain: true, possible: true, newcomers: true, unheard: true}
)

// A Match says whether a pending node is a recipient of a command.
type Match uint8

// The values of Match.
const (
	No    Match = iota
	Maybe       // the node has not said enough about itself
	Yes
)

// An Audience recognizes the recipients of a command among the pending nodes. It must not keep its argument.
type Audience func(*hooks.Pending) Match

// Of is like calling a, which may be nil.
func (a Audience) Of(p *hooks.Pending) Match {
	switch {
	case a != nil:
		return a(p)
	case p.Kind == hooks.PendingFilters:
		return No
	}
	return Maybe
}
