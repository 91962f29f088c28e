package bench

import (
	"strconv"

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
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newBenchSink(), newBenchFlood(), newBenchEcho(), newBenchRTT(),
		newBenchFloor(), newFloorPeer(), newBenchMesh(), newMeshPart(), newBenchFan(),
		newBenchLoad(), newLoadPeers(), newBenchStorm(), newStormSink(), newBenchFiles(), newBenchAll())
	profiled(cmd)
	return cmd
}

// number parses a positional argument in the range [least, most]. name is the argument's name in
// the usage line.
func number(name, s string, least, most int) (int, error) {
	n, err := strconv.Atoi(s)
	if err != nil || n < least || n > most {
		return 0, console.Usagef("%s %q: expected a number from %d to %d", name, s, least, most)
	}
	return n, nil
}
