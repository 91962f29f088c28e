package cli

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

// WithNode starts a node, calls work with it and the command's context, and then leaves the mesh.
// Before it returns, it flushes the messages that work has sent, and completes f.Shutdown.
func (f *MeshFlags) WithNode(cmd *cobra.Command, work func(ctx context.Context, node *zyre.Node, out *console.Printer) error) error {
	cfg, err := f.Config(cmd.ErrOrStderr())
	if err != nil {
		return err
	}
	usePublisherKey(cmd, cfg.Security)
	f.logger = cfg.Logger
	ctx := cmd.Context()
	node, err := zyre.Start(ctx, cfg)
	if err != nil {
		return err
	}
	f.node = node
	if f.staysOnHost || f.security.refuseAccident() != nil { // Only loopback has excused that, so no relay may undo it.
		node.StayOnHost()
	}
	if f.Delivery != nil {
		f.Delivery.Attach(node)
	}
	f.reporter = zrelog.Attach(node, f.Reports())
	defer f.reporter.Close()
	out := console.NewPrinter(cmd.OutOrStdout(), f.JSON)
	out.TrackKeys(node)
	if f.JSON {
		out.Ready(node)
	}
	explained := f.ReportMismatches(node, cmd.ErrOrStderr())
	defer f.WatchMTU(node, cmd.ErrOrStderr()).Stop()
	working := f.Shutdown.Begin(ctx)
	if err = out.Flush(); err == nil {
		AwaitNewestRoster(ctx, node)
		err = work(working, node, out)
	}
	if !f.Shutdown.HasReceivers() { // Otherwise, a blocked reader would keep the node accepting messages.
		_ = out.Flush() // The next call returns the same error.
	}
	explained()
	if err != nil {
		f.mtu.Finish(ctx)
	}
	workErr := err
	err = errors.Join(err, f.Shutdown.Finish(func() error {
		if f.Delivery != nil {
			return Deliver(cmd, f.Delivery, f.mtu)
		}
		return f.leaveAfter(ctx, node, workErr)
	}))
	if flushed := out.Flush(); !errors.Is(err, flushed) {
		err = errors.Join(err, flushed)
	}
	return err
}

// Reporter returns the reporter of the node that WithNode has started.
func (f *MeshFlags) Reporter() *zrelog.Reporter { return f.reporter }
