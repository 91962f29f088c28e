package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

// AwaitServeRule returns an error unless node may serve name. If the rules deny that but may be
// outdated, because the node is not the owner's and has no peer to compare them with, it warns and
// waits for rules that allow it.
func (f *MeshFlags) AwaitServeRule(ctx context.Context, cmd *cobra.Command, node *zyre.Node, name string) error {
	if err := lookup.CheckOwnService(node, name); err != nil {
		return err
	}
	guard := hooks.Guard(node)
	refusal := access.CheckOwnService(ctx, guard, access.Serve, name, nil)
	if refusal == nil || len(node.Peers()) > 0 {
		return refusal
	}
	r, err := rosterfile.Dir(f.security.UsedRoster()).Load()
	if err != nil || r.Members[0].Key == guard.Self().Key {
		return refusal
	}
	cmd.PrintErrf("zyre: %s; waiting for rules that allow it, because this node's roster might be outdated\n", console.Escape(refusal.Error()))
	if lookup.AwaitServeRule(ctx, node, name) != nil {
		return refusal
	}
	return nil
}
