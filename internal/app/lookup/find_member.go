package lookup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// FindNodes is like FindPeer for peers of node, and also knows the names in its roster or
// keyring. Such a name means all nodes of that member, whatever they call themselves. It never
// means another key, also if it looks like an ID.
func FindNodes(node *zyre.Node, peers []zyre.Peer, who string) ([]zyre.Peer, error) {
	policy := hooks.Guard(node).Policy()
	if !policy.IsProved(who) {
		peer, err := FindPeer(peers, who)
		if err != nil {
			return nil, err
		}
		return []zyre.Peer{peer}, nil
	}
	found := FilterPeers(peers, func(p zyre.Peer) bool { return policy.HasName(console.KeyOf(node, p.Headers), who) })
	if len(found) == 0 {
		return nil, fmt.Errorf("%w: no node of the member %q is here%s", ErrNoPeer, who, listPeers(peers))
	}
	return found, nil
}

// FindNode is like FindNodes where one node of a member will do. It prefers a node that stays,
// then one that answers, and then one that has the member's name.
func FindNode(node *zyre.Node, peers []zyre.Peer, who string) (zyre.Peer, error) {
	found, err := FindNodes(node, peers, who)
	if err != nil {
		return zyre.Peer{}, err
	}
	drawbacks := func(p zyre.Peer) []bool {
		return []bool{p.Headers[BriefHeader] != "", p.State != zyre.Ready, !SameName(p.Name, who)}
	}
	return slices.MinFunc(found, func(a, b zyre.Peer) int {
		return cmp.Or(slices.CompareFunc(drawbacks(a), drawbacks(b), FalseFirst), a.ID.Compare(b.ID))
	}), nil
}

// FalseFirst compares two booleans for sorting.
func FalseFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}

// FindReaders returns the peers of node that a whisper to who goes to. Of a member's nodes, it
// leaves out the commands that show no messages.
func FindReaders(node *zyre.Node, who string) ([]zyre.Peer, error) {
	found, err := FindNodes(node, node.Peers(), who)
	if err != nil || !hooks.Guard(node).Policy().IsProved(who) {
		return found, err
	}
	readers := FilterPeers(found, func(p zyre.Peer) bool {
		command := p.Headers[BriefHeader]
		return command == "" || command == "ping"
	})
	if len(readers) == 0 {
		return nil, fmt.Errorf("%w: the member %q only runs commands that show no messages%s", ErrNoPeer, who, listPeers(found))
	}
	return readers, nil
}

// errOtherKey means that a peer has left, and that its ID has passed to another key.
var errOtherKey = errors.New("it has left, and another key has its ID")

// WhisperTo sends text to a peer that was found earlier, unless its ID has passed to another key.
func WhisperTo(ctx context.Context, node *zyre.Node, peer zyre.Peer, text []byte) error {
	if hooks.Guard(node).Key(peer.ID) != console.KeyOf(node, peer.Headers) {
		return fmt.Errorf("%s: %w", console.NameWithID(peer.Name, peer.ID), errOtherKey)
	}
	return node.Whisper(ctx, peer.ID, text)
}

// BriefHeader is set by commands that only send or look, and then leave. Its value is the
// name of the command. A chat does not announce them.
const BriefHeader = "X-BRIEF"
