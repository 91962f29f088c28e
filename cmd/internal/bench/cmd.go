package bench

import (
	"context"
	"errors"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

// Limits on benchmark arguments. Larger values would not improve the results.
const (
	maxCount   = 1_000_000_000
	maxSize    = 32 << 20
	maxNodes   = 1000
	maxSeconds = 3600
)

// NewCommand returns the command "bench".
func NewCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "bench",
		Short: "Measure throughput, latency, memory use and idle CPU",
		Long: `Benchmark the mesh. Each result is printed to standard output as one line with a
name, a value and a unit. Progress goes to standard error.

To measure throughput, run "sink" in one terminal and "flood" in another. To
measure latency, do the same with "echo" and "rtt". Each of the other benchmarks
is a single command. "floor" is the baseline: it sends the same data over raw
loopback TCP. "all" runs the whole suite, including the baseline.`,
		Example: `  zyre bench sink 1000000 --interface lo       # in one terminal
  zyre bench flood 1000000 64 --interface lo   # in another
  zyre bench floor rate 1000000 64
  zyre bench mesh 50 10`,
		Args: cli.Subcommand("all, sink, flood, echo, rtt, floor, mesh, fan, load, storm or files"),
	}
	cmd.AddCommand(newBenchSink(), newBenchFlood(), newBenchEcho(), newBenchRTT(),
		newBenchFloor(), newFloorPeer(), newBenchMesh(), newMeshPart(), newBenchFan(),
		newBenchLoad(), newLoadPeers(), newBenchStorm(), newStormSink(), newBenchFiles(), newBenchAll())
	profiled(cmd)
	return cmd
}

// An argument is a positional argument: a number from least to most, or any word if to is nil.
type argument struct {
	name        string // as in the usage line
	to          *int
	least, most int
}

func countArgument(to *int) argument   { return argument{"COUNT", to, 1, maxCount} }
func sizeArgument(to *int) argument    { return argument{"SIZE", to, 0, maxSize} }
func secondsArgument(to *int) argument { return argument{"SECONDS", to, 1, maxSeconds} }
func portArgument(to *int) argument    { return argument{"PORT", to, 1, cli.MaxPort} }

// arguments checks a command's arguments, and stores the numbers.
func arguments(all ...argument) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		_, form, _ := strings.Cut(cmd.Use, " ")
		if err := cli.Wants(len(all), len(all), form)(cmd, args); err != nil {
			return err
		}
		for i, a := range all {
			if a.to == nil {
				continue
			}
			n, err := strconv.Atoi(args[i])
			if err != nil || n < a.least || n > a.most {
				return console.Usagef("%s %q: expected a number from %d to %d", a.name, args[i], a.least, a.most)
			}
			*a.to = n
		}
		return nil
	}
}

// printing makes cmd run a benchmark that prints to out, and adds --json.
func printing(cmd *cobra.Command, run func(ctx context.Context, out *console.Printer) error) *cobra.Command {
	var asJSON bool
	cli.JSONVar(cmd.Flags(), &asJSON)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		out := console.NewPrinter(cmd.OutOrStdout(), asJSON)
		return errors.Join(run(cmd.Context(), out), out.Flush())
	}
	return cmd
}
