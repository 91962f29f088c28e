package lookup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// FindNodes is like FindPeer, but also resolves names in the node's roster or keyring. Such a name
// selects all of that member's nodes, whatever their node names. It never selects another key, even
// if it looks like an ID.
func FindNodes(node *zyre.Node, peers []zyre.Peer, who string) ([]zyre.Peer, error) {
	policy := hooks.Guard(node).Policy()
	if !policy.IsReserved(who) {
		peer, err := FindPeer(peers, who)
		if errors.Is(err, ErrNoPeer) {
			return nil, fmt.Errorf("%w%s", err, LeafHint(node))
		}
		if err != nil {
			return nil, err
		}
		return []zyre.Peer{peer}, nil
	}
	found := FilterPeers(peers, func(p zyre.Peer) bool { return policy.HasName(console.KeyOf(node, p.Headers), who) })
	if len(found) == 0 {
		return nil, fmt.Errorf("%w: no node of the member %q is here%s%s", ErrNoPeer, who, listPeers(peers), LeafHint(node))
	}
	return found, nil
}

// Select returns the peers that any of the words stands for: the nodes of a member or a role, all nodes of a name,
// or the node with an ID or a prefix of one. A peer may be listed more than once.
func Select(node *zyre.Node, peers []zyre.Peer, words []string) (selected []zyre.Peer) {
	policy := hooks.Guard(node).Policy()
	for _, word := range words {
		found, _ := FindNodes(node, peers, word) // A word may match nobody yet.
		if policy.IsRole(word) {
			found = FilterPeers(peers, func(p zyre.Peer) bool { return policy.HasRole(console.KeyOf(node, p.Headers), word) })
		} else if len(found) == 0 && !policy.IsReserved(word) {
			found = peersNamed(peers, word)
		}
		selected = append(selected, found...)
	}
	return selected
}

// FindNode is like FindNodes, but picks one node. It prefers long-running nodes, then responsive
// ones, then one that has the member's name.
func FindNode(node *zyre.Node, peers []zyre.Peer, who string) (zyre.Peer, error) {
	found, err := FindNodes(node, peers, who)
	if err != nil {
		return zyre.Peer{}, err
	}
	drawbacks := func(p zyre.Peer) []bool {
		return []bool{p.Headers[BriefHeader] != "", p.State != zyre.Ready, !SameName(p.Name, who)}
	}
	return slices.MinFunc(found, func(a, b zyre.Peer) int {
		return cmp.Or(slices.CompareFunc(drawbacks(a), drawbacks(b), order.FalseFirst), a.ID.Compare(b.ID))
	}), nil
}

// FindReaders returns the recipients of a whisper to who. If who is a member, it skips nodes run by
// commands that do not display messages.
func FindReaders(node *zyre.Node, who string) ([]zyre.Peer, error) {
	found, err := FindNodes(node, node.Peers(), who)
	if err != nil || !hooks.Guard(node).Policy().IsReserved(who) {
		return found, err
	}
	readers := FilterPeers(found, func(p zyre.Peer) bool {
		command := p.Headers[BriefHeader]
		return command == "" || command == "ping"
	})
	if len(readers) == 0 {
		return nil, fmt.Errorf("%w: the member %q is online, but is running only commands that do not display messages%s", ErrNoPeer, who, listPeers(found))
	}
	return readers, nil
}

// errOtherKey means that a peer has left, and that its ID has passed to another key.
var errOtherKey = errors.New("the peer has left, and its ID now belongs to another key")

// WhisperTo sends text to a peer that was found earlier, unless its ID has passed to another key.
func WhisperTo(ctx context.Context, node *zyre.Node, peer zyre.Peer, text []byte) error {
	if hooks.Guard(node).Key(peer.ID) != console.KeyOf(node, peer.Headers) {
		return fmt.Errorf("%s: %w", console.NameWithID(peer.Name, peer.ID), errOtherKey)
	}
	return node.Whisper(ctx, peer.ID, text)
}

// BriefHeader is set by short-lived commands that only send or observe. Its value is the command's
// name. The chat does not announce such nodes.
const BriefHeader = "X-BRIEF"
