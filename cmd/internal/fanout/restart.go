package fanout

import (
	"strings"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// A message may make its recipient restart with a new ID, and must not do so again. Nothing on the wire
// identifies such a node, so this file recognizes it by its looks.

// defaultNameLength is the number of digits of its ID that a node without a name uses instead.
const defaultNameLength = 6

// A recipient has what stays the same when a program restarts.
type recipient struct {
	name   string // empty for a default name
	host   string
	member string // the authenticated name, if any
}

func (f *Fanout) recipientOf(p *zyre.Peer) recipient {
	who, _ := f.node.Identity(p.ID)
	r := recipient{name: p.Name, host: endpointOf(p.Endpoint).Host, member: who.Name}
	if strings.EqualFold(p.Name, p.ID.String()[:defaultNameLength]) {
		r.name = ""
	}
	return r
}

// endpointOf returns the zero value if text is not an endpoint.
func endpointOf(text string) zre.Endpoint {
	endpoint, _ := zre.ParseEndpoint(text)
	return endpoint
}

// knownNodes has the nodes that were pending before the first message, which cannot have restarted them.
type knownNodes struct {
	ids       map[zyre.ID]bool
	addresses map[zre.Endpoint]bool // those whose node is not known yet
}

func newKnownNodes(pending []hooks.Pending) knownNodes {
	k := knownNodes{ids: map[zyre.ID]bool{}, addresses: map[zre.Endpoint]bool{}}
	for _, p := range pending {
		if !p.ID.IsZero() {
			k.ids[p.ID] = true
		} else if p.Kind == hooks.PendingNode {
			k.addresses[endpointOf(p.Address)] = true
		}
	}
	return k
}

// claim reports whether p is one of the nodes. An address stands for the first node that appears there.
func (k knownNodes) claim(p *zyre.Peer) bool {
	if address := endpointOf(p.Endpoint); k.addresses[address] {
		delete(k.addresses, address)
		k.ids[p.ID] = true
	}
	return k.ids[p.ID]
}

// hasRestarted reports whether p seems to replace a recipient that is gone.
func (f *Fanout) hasRestarted(a *audienceState, p *zyre.Peer) bool {
	if f.known.claim(p) {
		return false
	}
	same := f.recipientOf(p)
	for id, r := range a.recipients {
		if r != same {
			continue
		}
		if earlier, isConnected := f.node.Peer(id); !isConnected || earlier.State != zyre.Ready {
			return true
		}
	}
	return false
}
