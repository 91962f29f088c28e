// Package benchcmd defines the command "bench". The workloads are in package bench.
package benchcmd

import (
	"strconv"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
)

// Bounds of the benchmarks: larger values give no better figures.
const (
	maxCount   = 1_000_000_000
	maxSize    = 32 << 20
	maxNodes   = 1000
	maxSeconds = 3600
)

// New returns the command "bench".
func New() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "bench",
		Short: "Measure rate, round trip, memory and idle cost",
		Long: `Measure the mesh. Every figure is one line, "name value unit", on standard
output; progress goes to standard error. Run sink and flood, or echo and rtt, in
two terminals: they find each other. The other measurements need one command.
floor moves the same frames over bare loopback TCP, for comparison. all measures
everything, and the floor with it.`,
		Example: `  zyre bench sink 1000000 --interface lo       # in one terminal
  zyre bench flood 1000000 64 --interface lo   # in another
  zyre bench floor rate 1000000 64
  zyre bench mesh 50 10`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return console.Usagef("%s wants one of all, sink, flood, echo, rtt, floor, mesh, fan, load, storm, files", cmd.CommandPath())
			}
			return cli.NoSuchCommand(cmd, args)
		},
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newBenchSink(), newBenchFlood(), newBenchEcho(), newBenchRTT(),
		newBenchFloor(), newFloorPeer(), newBenchMesh(), newMeshPart(), newBenchFan(),
		newBenchLoad(), newLoadPeers(), newBenchStorm(), newStormSink(), newBenchFiles(), newBenchAll())
	profiled(cmd)
	return cmd
}

// number parses a positional argument within bounds; name is its name in the usage line.
func number(name, s string, least, most int) (int, error) {
	n, err := strconv.Atoi(s)
	if err != nil || n < least || n > most {
		return 0, console.Usagef("%s %q: want a number from %d to %d", name, s, least, most)
	}
	return n, nil
}
