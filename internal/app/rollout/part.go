package rollout

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/names/naming"
	"github.com/zyremesh/go-zyre/zyre"
)

// Undecided is the value of Header for a node that may become a receiver after it has started, when
// its headers can no longer change. It then joins PartGroup. Publishers that do not know that group
// query such a node if they expect it, and so still get the result of its command.
const Undecided = "undecided"

// PartGroup returns the group in which an Undecided node announces Stores or Runs. Like
// naming.TopicGroup, it is hidden, and is not a valid service name.
func PartGroup(part string) string { return naming.ServiceGroup + "results/#" + part }

// PartOf returns the role of a peer in roll-outs, as a value of Header.
func PartOf(p *zyre.Peer) string {
	header := p.Headers[Header]
	if header != Undecided {
		return header
	}
	for _, part := range []string{Runs, Stores} {
		if slices.Contains(p.Groups, PartGroup(part)) {
			return part
		}
	}
	return Undecided
}
