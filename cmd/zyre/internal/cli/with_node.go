package cli

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

// CloseTimeout bounds how long a command takes to close its layers.
const CloseTimeout = 5 * time.Second

// CloseInTime closes a layer within CloseTimeout, also after the command's context has ended.
func CloseInTime(layer interface{ Close(context.Context) error }) error {
	ctx, cancel := context.WithTimeout(context.Background(), CloseTimeout)
	defer cancel()
	return layer.Close(ctx)
}

// ErrEnough ends Follow: the command needs no more events.
var ErrEnough = errors.New("enough")

// WithNode starts a node, lets work use it, and leaves the mesh. Before it returns, it
// flushes what work has sent. ctx is that of the command.
func (f *MeshFlags) WithNode(cmd *cobra.Command, work func(ctx context.Context, node *zyre.Node, out *Printer) error) error {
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
	f.reporter = zrelog.Attach(node, f.Reports())
	defer f.reporter.Close()
	out := NewPrinter(cmd.OutOrStdout(), f.JSON)
	out.TrackKeys(node)
	if f.JSON {
		out.Ready(node)
	}
	explained := f.ExplainSolitude(node, cmd.ErrOrStderr())
	defer f.WatchMTU(node, cmd.ErrOrStderr()).Stop()
	if err = out.Flush(); err == nil {
		AwaitNewestRoster(ctx, node)
		err = work(ctx, node, out)
	}
	if flushed := out.Flush(); !errors.Is(err, flushed) {
		err = errors.Join(err, flushed)
	}
	explained()
	if err != nil {
		f.mtu.Finish(ctx)
	}
	if f.Delivers {
		return errors.Join(err, Deliver(cmd, node, f.mtu))
	}
	return errors.Join(err, f.leaveAfter(ctx, node, err))
}

// Reporter returns the reporter of the node that WithNode has started.
func (f *MeshFlags) Reporter() *zrelog.Reporter { return f.reporter }

// Follow hands every event to see, until ctx ends, the node closes or see
// returns an error. ErrEnough and a context's end are no errors.
func Follow(ctx context.Context, node *zyre.Node, out *Printer, see func(*zyre.Event) error) error {
	buf := make([]zyre.Event, 64)
	for {
		if more, err := followBatch(ctx, node, out, buf, see); !more || err != nil {
			return err
		}
	}
}

// followBatch is Follow for one batch of events, after which it flushes out. It reports
// whether there can be more.
func followBatch(ctx context.Context, node *zyre.Node, out *Printer, buf []zyre.Event, see func(*zyre.Event) error) (more bool, err error) {
	n, err := node.RecvBatch(ctx, buf)
	if err != nil {
		if ctx.Err() != nil || errors.Is(err, zyre.ErrClosed) {
			return false, nil
		}
		return false, err
	}
	defer clear(buf[:n]) // frees the frames
	for i := range buf[:n] {
		out.Track(&buf[i])
		if err = see(&buf[i]); err != nil {
			break
		}
	}
	if flushed := out.Flush(); flushed != nil {
		return false, flushed
	}
	if errors.Is(err, ErrEnough) {
		return false, nil
	}
	return err == nil, err
}

// ForAtMost returns ctx with a timeout of d, or without one if d is 0.
func ForAtMost(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	if d <= 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, d)
}
