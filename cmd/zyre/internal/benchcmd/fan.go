package benchcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
)

// fanGroup is the group that fan shouts to.
const fanGroup = "FAN"

func newBenchFan() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "fan NODES COUNT SIZE",
		Short: "Shout to many members and measure the deliveries",
		Long: `Start a sender and NODES members of a group in this process, on loopback and a
port of their own; shout COUNT messages of SIZE bytes and print the deliveries a
second, from the first shout until every member has received the last.`,
		Example: "  zyre bench fan 20 10000 64",
		Args:    cli.Wants(3, 3, "NODES COUNT SIZE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			nodes, err := number("NODES", args[0], 1, maxNodes-1)
			if err != nil {
				return err
			}
			count, size, err := countAndSize(args[1:])
			if err != nil {
				return err
			}
			out := console.NewPrinter(cmd.OutOrStdout(), asJSON)
			return errors.Join(benchFan(cmd.Context(), out, cmd.ErrOrStderr(), nodes, count, size), out.Flush())
		},
	}
	cmd.Flags().BoolVarP(&asJSON, "json", "j", false, "print one JSON object per line")
	return cmd
}

func benchFan(ctx context.Context, out *console.Printer, progress io.Writer, nodes, count, size int) error {
	all := nodes + 1 // with the sender, which is a member too
	if err := cli.EnoughFiles(all); err != nil {
		return err
	}
	m, err := startMesh(ctx, all, fanGroup, false)
	if err != nil {
		return err
	}
	defer m.end()
	if _, err := m.awaitAll(ctx, meshTime(all)); err != nil {
		return err
	}
	_, _ = fmt.Fprintf(progress, "%d nodes met; shouting %d messages of %d bytes\n", all, count, size)

	sender := m.members[0].node
	m.expectShouts(count)
	frame := make([]byte, size)
	began := time.Now()
	for i := range count {
		if err := sender.Shout(ctx, fanGroup, frame); err != nil {
			return fmt.Errorf("after %d of %d shouts: %w", i, count, err)
		}
	}
	last, err := m.awaitShouts(ctx, nodes)
	if err != nil {
		return err
	}
	printRate(out, "fan_rate", float64(nodes)*float64(count), last.Sub(began), "deliveries/s")
	return nil
}
