package benchcmd

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/zyre"
)

// warmUp is how many round trips come before those that count.
const warmUp = 200

func newBenchEcho() *cobra.Command {
	var flags cli.MeshFlags
	var end time.Duration
	cmd := &cobra.Command{
		Use:     "echo",
		Short:   "Answer every whisper with its content",
		Long:    "Send every whisper back to its sender, for rtt, until interrupted.",
		Example: "  zyre bench echo --interface lo",
		Args:    cli.Wants(0, 0, ""),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if end < 0 {
				return console.Usagef("--for %v: must not be negative", end)
			}
			flags.ExtraHeaders = map[string]string{benchHeader: "echo"}
			return flags.WithNode(cmd, func(ctx context.Context, node *zyre.Node, out *console.Printer) error {
				ctx, cancel := lifecycle.ForAtMost(ctx, end)
				defer cancel()
				return console.Follow(ctx, node, out, func(ev *zyre.Event) error {
					if ev.Kind == zyre.Whisper {
						// A peer that has left needs no answer.
						_ = node.Whisper(ctx, ev.Peer, ev.Frames...)
					}
					return nil
				})
			})
		},
	}
	cli.DurationVar(cmd.Flags(), &end, "for", 0, "stop after this `time` (default: never)")
	flags.Add(cmd)
	return cmd
}

func newBenchRTT() *cobra.Command {
	var flags cli.MeshFlags
	cmd := &cobra.Command{
		Use:   "rtt COUNT SIZE",
		Short: "Measure round trips to echo",
		Long: `Find echo, within 10 s, and whisper COUNT messages of SIZE bytes to it, each
after the previous answer. Print the median and the 99th percentile.`,
		Example: "  zyre bench rtt 10000 64 --interface lo",
		Args:    cli.Wants(2, 2, "COUNT SIZE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			count, size, err := countAndSize(args)
			if err != nil {
				return err
			}
			flags.ExtraHeaders = map[string]string{benchHeader: "rtt"}
			progress := cmd.ErrOrStderr()
			return flags.WithNode(cmd, func(ctx context.Context, node *zyre.Node, out *console.Printer) error {
				return roundTrips(ctx, node, out, progress, count, size)
			})
		},
	}
	flags.Add(cmd)
	return cmd
}

func roundTrips(ctx context.Context, node *zyre.Node, out *console.Printer, progress io.Writer, count, size int) error {
	to, err := awaitPartner(ctx, node, "echo")
	if err != nil {
		return err
	}
	_, _ = fmt.Fprintf(progress, "found %s; %d round trips of %d bytes\n", console.NameWithID(to.Name, to.ID), count, size)
	frame := make([]byte, size)
	latencies := newLatencies()
	for i := range warmUp + count {
		began := time.Now()
		if err := node.Whisper(ctx, to.ID, frame); err != nil {
			return err
		}
		if err := awaitAnswer(ctx, node, to.ID); err != nil {
			return fmt.Errorf("after %d of %d round trips: %w", max(i-warmUp, 0), count, err)
		}
		if i >= warmUp {
			_ = latencies.RecordValue(time.Since(began).Nanoseconds()) // a minute is out of its range
		}
	}
	printLatencies(out, latencies)
	return nil
}

// awaitAnswer waits for a whisper from a peer.
func awaitAnswer(ctx context.Context, node *zyre.Node, from zyre.ID) error {
	for {
		ev, err := node.Recv(ctx)
		if err != nil {
			return err
		}
		switch {
		case ev.Peer != from:
		case ev.Kind == zyre.Whisper:
			return nil
		case ev.Kind == zyre.Exit:
			return fmt.Errorf("echo is gone (%s)", ev.Reason)
		}
	}
}
