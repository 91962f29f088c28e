package fanout

import (
	"math"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zyre"
)

// A serial is the position of a message among those of a Fanout. The first one is 1.
type serial uint64

// never is later than every message.
const never serial = math.MaxUint64

// firstOwed has the first message that each key is owed.
type firstOwed[K comparable] map[K]serial

func (f firstOwed[K]) add(key K, first serial) { f[key] = min(f.of(key), first) }

func (f firstOwed[K]) of(key K) serial {
	if first, ok := f[key]; ok {
		return first
	}
	return never
}

// A view is what a node knows of the mesh at one time.
type view struct {
	hooks.Origins
	pending []hooks.Pending
	leaves  node.LeafStatus
}

func viewOf(node *zyre.Node) view {
	h := hooks.Of(node)
	v := view{Origins: h.Origins()} // first, so that a handshake that ends in between is a pending node
	v.pending = h.Discovery(false).Pending
	v.leaves = h.Leaves()
	return v
}

// claims decides who is owed the messages that were sent before it connected: the nodes that were pending then, and
// those that a pending hub, seed, relay or gateway has led to. Any other node may have started since, and would
// not have got them if nothing had kept the command waiting. Its methods do no I/O.
type claims struct {
	present   map[zyre.ID]hooks.Origin // the peers before the first message
	nodes     firstOwed[zyre.ID]
	addresses firstOwed[string] // each stands for the first node that appears there
	hubs      firstOwed[string] // and seeds

	// These are never until something that was pending has answered, and can lead to such nodes.
	introduced, leaves serial
	answered           int // the number of nodes and hubs that have answered
}

func newClaims(v view) *claims {
	return &claims{
		present:    v.Peers,
		nodes:      firstOwed[zyre.ID]{},
		addresses:  firstOwed[string]{},
		hubs:       firstOwed[string]{},
		introduced: never,
		leaves:     never,
	}
}

// expect records that whatever is pending in v is owed the messages from first on.
func (c *claims) expect(v view, first serial) {
	for _, address := range v.Handshakes {
		c.addresses.add(address, first)
	}
	for _, p := range v.pending {
		switch {
		case p.HasRefused:
		case isHub(&p):
			c.hubs.add(p.Address, first)
		case p.Kind != hooks.PendingNode:
		case p.ID.IsZero():
			c.addresses.add(p.Address, first)
		case p.IsConfigured && !p.HasHello: // The ID may be from an outdated hint.
			c.addresses.add(p.Address, first)
			c.nodes.add(p.ID, first)
		default:
			c.nodes.add(p.ID, first)
		}
	}
	if v.leaves.IsIncomplete { // Their gateway has just answered.
		c.leaves = min(c.leaves, first)
	}
}

func isHub(p *hooks.Pending) bool { return p.Kind == hooks.PendingHub || p.Kind == hooks.PendingSeed }

// update records what has answered or refused since expect.
func (c *claims) update(v view) {
	for address, first := range c.addresses {
		if id, hasAnswered := v.NodeAt[address]; hasAnswered {
			c.nodes.add(id, first)
			delete(c.addresses, address)
		}
	}
	isSilentHub := map[string]bool{}
	for _, p := range v.pending {
		if isHub(&p) {
			isSilentHub[p.Address] = true
		} else if p.HasRefused {
			delete(c.addresses, p.Address)
		}
	}
	answered := 0
	for address, first := range c.hubs {
		if !isSilentHub[address] {
			answered++
			c.introduced = min(c.introduced, first)
		}
	}
	for id, origin := range v.Peers {
		if c.nodes.of(id) != never {
			answered++
		}
		first := min(c.nodes.of(id), c.indirect(id, origin))
		if origin.IsRelay {
			c.introduced = min(c.introduced, first)
		}
		if isGateway := v.leaves.Announced > 0 && !origin.IsLeaf; isGateway {
			c.leaves = min(c.leaves, first)
		}
	}
	c.answered = max(c.answered, answered)
}

// isUnexplained reports whether a new peer has dialed this node, and nothing shows yet what has led it here.
func (c *claims) isUnexplained(id zyre.ID, origin hooks.Origin) bool {
	_, wasPresent := c.present[id]
	isDiscovered := origin.IsHeard || origin.IsIntroduced
	return !wasPresent && !isDiscovered && c.nodes.of(id) == never
}

// indirect returns the first message that a peer is owed because something pending has led to it, or never.
// Unlike a node that was pending itself, such a peer may have started after that message.
func (c *claims) indirect(id zyre.ID, origin hooks.Origin) serial {
	if _, wasPresent := c.present[id]; wasPresent {
		return never
	}
	first := never
	if origin.IsIntroduced {
		first = c.introduced
	}
	if origin.IsLeaf {
		first = min(first, c.leaves)
	}
	return first
}
