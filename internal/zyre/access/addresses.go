package access

import (
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zre"
)

// FixedPortHeader is set by a member whose inbox keeps its port across restarts. Only the addresses of
// such nodes are remembered. A header is needed because a port number does not show whether it is
// ephemeral.
const FixedPortHeader = "X-ZYRE-FIXED-PORT"

// Address is an endpoint at which a member was dialed successfully.
type Address struct {
	Key curve.Key
	// BeaconPort is the beacon port of the node that dialed. One roster can serve several meshes on
	// different ports, and remembered addresses must not connect those meshes to each other.
	BeaconPort uint16
	Endpoint   zre.Endpoint
}

// AddressBook stores the addresses at which other members were reached. Its methods are safe for
// concurrent use, even by several processes, and may block on disk I/O.
type AddressBook interface {
	// Addresses returns the stored addresses. With an error, it returns those that are intact.
	Addresses() ([]Address, error)
	// Remember adds the addresses in reached, and removes those of keys that policy does not
	// list. It writes only if that changes the book, or if the book is damaged.
	Remember(reached []Address, policy *Policy) error
}
