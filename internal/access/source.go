package access

// RosterHeader is the header of a node that exchanges rosters. Its value is the version of the
// protocol.
const RosterHeader = "X-ZYRE-ROSTER"

// Source is a keyring or the folder of a roster. One goroutine uses it at a time.
type Source interface {
	// Reload returns the policy at the first call and after each change, and otherwise nil.
	// After an error, the next call tries again.
	Reload() (*Policy, error)
}

// Roster is a Source that also exchanges its content with peers.
type Roster interface {
	Source
	// AddressBook returns the addresses that the nodes of this member share.
	AddressBook() AddressBook
}

// Roster returns the roster of the node, or nil.
func (g *Guard) Roster() Roster {
	if g == nil {
		return nil
	}
	return g.roster
}
