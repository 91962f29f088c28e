package benchcmd

import (
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/bench"
	"github.com/zyremesh/go-zyre/internal/app/console"
)

func newBenchLoad() *cobra.Command {
	var asJSON bool
	var rate int
	cmd := &cobra.Command{
		Use:   "load MEMBERS SECONDS",
		Short: "Measure whispers while shouts saturate, with slow and dead peers",
		Long: `Start a node here, and MEMBERS members of a group in other processes, which
answer whispers. Shout 64 bytes to the group as fast as possible, whisper to one
member after the other meanwhile, and print how long the answers take. Then
repeat that with two more members that get the shouts: the application of one
receives nothing, and the process of the other is stopped. --rate makes both
measurements with the same number of shouts a second.

Without shouts, the result is the round trip of rtt.`,
		Example: `  zyre bench load 10 5
  zyre bench load 10 5 --rate 5000`,
		Args: cli.Wants(2, 2, "MEMBERS SECONDS"),
		RunE: func(cmd *cobra.Command, args []string) error {
			members, err := number("MEMBERS", args[0], 3, maxNodes)
			if err != nil {
				return err
			}
			seconds, err := number("SECONDS", args[1], 1, maxSeconds)
			if err != nil {
				return err
			}
			if rate < 0 || rate > maxShoutRate {
				return console.Usagef("--rate %d: want a number from 0 to %d", rate, maxShoutRate)
			}
			out := console.NewPrinter(cmd.OutOrStdout(), asJSON)
			length := time.Duration(seconds) * time.Second
			return errors.Join(
				bench.Load(cmd.Context(), out, cmd.ErrOrStderr(), "load", members, 0, rate, length),
				bench.Load(cmd.Context(), out, cmd.ErrOrStderr(), "beset", members-2, 2, rate, length),
				out.Flush())
		},
	}
	cmd.Flags().IntVar(&rate, "rate", 0, "number of shouts `per second` (0: as fast as possible)")
	cmd.Flags().BoolVarP(&asJSON, "json", "j", false, "print one JSON object per line")
	return cmd
}

// maxShoutRate is the most that --rate may ask for.
const maxShoutRate = 1_000_000

// newLoadPeers returns the command of a process with members. It ends when its standard
// input does.
func newLoadPeers() *cobra.Command {
	return &cobra.Command{
		Use:    "load-peers healthy|deaf NODES PORT",
		Short:  "One of the processes of load",
		Hidden: true,
		Args:   cli.Wants(3, 3, "healthy|deaf NODES PORT"),
		RunE: func(cmd *cobra.Command, args []string) error {
			nodes, err := number("NODES", args[1], 1, maxNodes)
			if err != nil {
				return err
			}
			port, err := number("PORT", args[2], 1, cli.MaxPort)
			if err != nil {
				return err
			}
			return bench.LoadPeers(cmd.Context(), cmd.InOrStdin(), args[0], nodes, port)
		},
	}
}

func newBenchStorm() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "storm LINES SECONDS",
		Short: "Measure whispers while a node logs LINES lines a second",
		Long: `Start a node here that reports its log, and in processes of their own a
collector and a peer that answers whispers. For SECONDS, whisper to the peer,
each time after the previous answer, and log LINES lines a second through slog
every other half second. Print how long the answers take with and without log
lines, and how many lines arrive.`,
		Example: "  zyre bench storm 100000 20",
		Args:    cli.Wants(2, 2, "LINES SECONDS"),
		RunE: func(cmd *cobra.Command, args []string) error {
			lines, err := number("LINES", args[0], 1, maxCount)
			if err != nil {
				return err
			}
			seconds, err := number("SECONDS", args[1], 1, maxSeconds)
			if err != nil {
				return err
			}
			out := console.NewPrinter(cmd.OutOrStdout(), asJSON)
			err = bench.Storm(cmd.Context(), out, cmd.ErrOrStderr(), lines, time.Duration(seconds)*time.Second)
			return errors.Join(err, out.Flush())
		},
	}
	cmd.Flags().BoolVarP(&asJSON, "json", "j", false, "print one JSON object per line")
	return cmd
}

// newStormSink returns the command of the collector's process. It ends when its standard
// input does, and prints its Stats.
func newStormSink() *cobra.Command {
	return &cobra.Command{
		Use:    "storm-sink PORT",
		Short:  "The collector of storm",
		Hidden: true,
		Args:   cli.Wants(1, 1, "PORT"),
		RunE: func(cmd *cobra.Command, args []string) error {
			port, err := number("PORT", args[0], 1, cli.MaxPort)
			if err != nil {
				return err
			}
			return bench.StormSink(cmd.Context(), cmd.InOrStdin(), cmd.OutOrStdout(), port)
		},
	}
}
