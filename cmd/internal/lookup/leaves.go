package lookup

import (
	"context"

	"github.com/zyremesh/go-zyre/internal/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/leaves"
	"github.com/zyremesh/go-zyre/zyre"
)

// AwaitLeaves waits while leaves are still arriving or, on a leaf, until it has listened for a whole beacon
// interval. The node limits that time. It returns early once isHere returns true.
func AwaitLeaves(ctx context.Context, node *zyre.Node, isHere func() bool) {
	for hooks.Of(node).Leaves().IsIncomplete && !isHere() {
		if clock.Sleep(ctx, connectPollInterval) != nil {
			return
		}
	}
}

// warnOfMissingLeaves logs a warning if a peer has more leaves than have connected to node.
func warnOfMissingLeaves(node *zyre.Node) {
	if status := hooks.Of(node).Leaves(); status.Connected < status.Announced {
		node.Logger().Warn("some leaves have not connected to this node: if they are running but receive no beacons, start their gateway with --relay",
			"connected", status.Connected, "expected", status.Announced)
	}
}

// LeafHint returns a suffix for an error about a node that was not found. It is empty unless node is a leaf.
func LeafHint(node *zyre.Node) string { return leaves.Hint(hooks.Of(node).IsLeaf) }
