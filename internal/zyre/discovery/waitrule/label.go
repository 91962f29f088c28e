package waitrule

import (
	"fmt"
	"strings"

	"github.com/zyremesh/go-zyre/internal/hooks"
)

// maxListed limits how many nodes a warning lists.
const maxListed = 20

// Label identifies a pending node by what is known about it. The result comes from the network, and is not escaped.
func Label(p *hooks.Pending) string {
	address := strings.TrimPrefix(p.Address, "tcp://")
	shortID := p.ID.String()[:6] // also the default name
	switch {
	case p.Kind == hooks.PendingHub:
		return "the nodes of the gossip hub " + address
	case p.Kind == hooks.PendingSeed:
		return "the nodes of the SWIM seed " + address
	case p.Kind == hooks.PendingHandshake:
		return "an incoming connection"
	case p.HasHello && (p.Name == "" || p.Name == shortID):
		return shortID
	case p.HasHello:
		return p.Name + " " + shortID
	case p.ID.IsZero():
		return "the node at " + address
	case address == "":
		return "node " + shortID
	}
	return "node " + shortID + " at " + address
}

// ListNodes lists the first few labels, followed by the number of remaining ones.
func ListNodes(labels []string) string {
	if more := len(labels) - maxListed; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(labels[:maxListed], ", "), more)
	}
	return strings.Join(labels, ", ")
}
