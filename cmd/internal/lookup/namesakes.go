package lookup

import (
	"context"
	"slices"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/namesake"
	"github.com/zyremesh/go-zyre/zyre"
)

// ResolveNode is like FindNode, but if several peers have the name, it first waits to see which of
// them are alive. Use it to choose a receiver, and FindNode in conditions that must not block.
func ResolveNode(ctx context.Context, node *zyre.Node, peers []zyre.Peer, who string) (zyre.Peer, error) {
	maxAge := namesake.Fresh
	named := peersNamed(peers, who)
	if hooks.Guard(node).Policy().IsReserved(who) {
		maxAge = namesake.Recent
		named, _ = FindNodes(node, peers, who) // FindNode reports the error.
	}
	id := func(p zyre.Peer) zyre.ID { return p.ID }
	alive, err := namesake.Narrow(ctx, hooks.Of(node).CheckAlive, maxAge, named, id)
	if err != nil {
		return zyre.Peer{}, err
	}
	if len(alive) > 0 {
		return FindNode(node, alive, who)
	}
	hasExited := func(p zyre.Peer) bool {
		return slices.ContainsFunc(named, func(other zyre.Peer) bool { return other.ID == p.ID })
	}
	return FindNode(node, slices.DeleteFunc(slices.Clone(peers), hasExited), who)
}

// ResolveReaders is to FindReaders what ResolveNode is to FindNode. A whisper to a member goes to all
// of its nodes, so that name needs no choice.
func ResolveReaders(ctx context.Context, node *zyre.Node, who string) ([]zyre.Peer, error) {
	if hooks.Guard(node).Policy().IsReserved(who) {
		return FindReaders(node, who)
	}
	peer, err := ResolveNode(ctx, node, node.Peers(), who)
	if err != nil {
		return nil, err
	}
	return []zyre.Peer{peer}, nil
}
