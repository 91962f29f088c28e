package bench

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

func newBenchLoad() *cobra.Command {
	var members, seconds, rate int
	cmd := &cobra.Command{
		Use:   "load MEMBERS SECONDS",
		Short: "Measure latency under load, with slow and dead peers",
		Long: `Start one node in this process, and MEMBERS group members in child processes.
The node shouts 64-byte messages to the group as fast as possible. Meanwhile it
whispers to each member in turn and measures how long the replies take.

The benchmark is then repeated with two unhealthy members that also receive the
shouts: one never reads its events, and the other's process is suspended. Use
--rate to send the same number of shouts per second in both runs. For the
latency without any shouts, see "zyre bench rtt".`,
		Example: `  zyre bench load 10 5
  zyre bench load 10 5 --rate 5000`,
		Args: arguments(argument{"MEMBERS", &members, 3, maxNodes}, secondsArgument(&seconds)),
	}
	cli.IntVar(cmd.Flags(), &rate, "rate", 0, "send `N` shouts per second (default: as fast as possible)").Between(0, maxShoutRate)
	return printing(cmd, func(ctx context.Context, out *console.Printer) error {
		length := time.Duration(seconds) * time.Second
		return errors.Join(
			Load(ctx, out, cmd.ErrOrStderr(), "load", members, 0, rate, length),
			Load(ctx, out, cmd.ErrOrStderr(), "beset", members-2, 2, rate, length))
	})
}

// maxShoutRate is the largest value of --rate.
const maxShoutRate = 1_000_000

// newLoadPeers returns the hidden command that runs group members in a child process. It exits when
// its standard input is closed.
func newLoadPeers() *cobra.Command {
	var nodes, port int
	return &cobra.Command{
		Use:    "load-peers healthy|deaf NODES PORT",
		Short:  "Run a child process of load",
		Hidden: true,
		Args:   arguments(argument{}, argument{"NODES", &nodes, 1, maxNodes}, portArgument(&port)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return LoadPeers(cmd.Context(), cmd.InOrStdin(), args[0], nodes, port)
		},
	}
}

func newBenchStorm() *cobra.Command {
	var lines, seconds int
	cmd := &cobra.Command{
		Use:   "storm LINES SECONDS",
		Short: "Measure latency while a node logs LINES lines per second",
		Long: `Measure how heavy logging affects message latency. For SECONDS seconds, a node
exchanges messages with a peer, one round trip at a time. Every half second, it
switches between logging nothing and sending LINES lines per second to a log
collector. The peer and the collector run in child processes. The command prints
the round-trip latency with and without logging, and how many lines reached the
collector.`,
		Example: "  zyre bench storm 100000 20",
		Args:    arguments(argument{"LINES", &lines, 1, maxCount}, secondsArgument(&seconds)),
	}
	return printing(cmd, func(ctx context.Context, out *console.Printer) error {
		return Storm(ctx, out, cmd.ErrOrStderr(), lines, time.Duration(seconds)*time.Second)
	})
}

// newStormSink returns the hidden command that runs the collector in a child process. When its
// standard input is closed, it prints its Stats and exits.
func newStormSink() *cobra.Command {
	var port int
	return &cobra.Command{
		Use:    "storm-sink PORT",
		Short:  "Run the collector process of storm",
		Hidden: true,
		Args:   arguments(portArgument(&port)),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return StormSink(cmd.Context(), cmd.InOrStdin(), cmd.OutOrStdout(), port)
		},
	}
}
