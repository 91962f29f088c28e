package cli

import (
	"context"
	"errors"
	"io"

	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/pathmtu"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/zyre"
)

// WatchMTU reports the MTU black holes that stall the sessions of node, until the Watch is
// stopped. The lines go to ShowHint, or to w.
func (f *MeshFlags) WatchMTU(node *zyre.Node, w io.Writer) *pathmtu.Watch {
	show := f.ShowHint
	if show == nil {
		show = func(lines []string) { WriteHint(w, lines) }
	}
	f.mtu = pathmtu.Start(node, func(hole *pathmtu.Hole) { show(hole.Lines()) })
	return f.mtu
}

// MTU returns the Watch that WithNode or WatchMTU has started.
func (f *MeshFlags) MTU() *pathmtu.Watch { return f.mtu }

// leaveAfter closes the node of a command whose work has ended with err.
func (f *MeshFlags) leaveAfter(ctx context.Context, node *zyre.Node, err error) error {
	if f.IsClient {
		return lifecycle.Quit(node)
	}
	if _, isBlocked := errors.AsType[*pathmtu.Hole](err); !isBlocked {
		return lifecycle.Leave(node)
	}
	// Queued messages cannot be delivered, and err already reports that.
	_ = node.Close(clock.Canceled(ctx))
	return nil
}
