package access

// RosterHeader is set by a node that exchanges rosters. Its value is the protocol version.
const RosterHeader = "X-ZYRE-ROSTER"

// Source is a keyring or a roster directory. It is not safe for concurrent use.
type Source interface {
	// Reload returns the policy on the first call and whenever it has changed, and nil otherwise. After
	// an error, the next call tries again. A policy that is returned with an error applies too.
	Reload() (*Policy, error)
}

// Roster is a Source that also exchanges its content with peers.
type Roster interface {
	Source
	// AddressBook returns the store of remembered addresses, which all nodes of this member share.
	AddressBook() AddressBook
}

// Roster returns the roster of the node, or nil.
func (g *Guard) Roster() Roster {
	if g == nil {
		return nil
	}
	return g.roster
}
