package benchcmd

import (
	"errors"
	"os"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/bench"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/zyre"
)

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
			return errors.Join(bench.Fan(cmd.Context(), out, cmd.ErrOrStderr(), nodes, count, size), out.Flush())
		},
	}
	cmd.Flags().BoolVarP(&asJSON, "json", "j", false, "print one JSON object per line")
	return cmd
}

func newBenchFiles() *cobra.Command {
	var asJSON bool
	var dir string
	cmd := &cobra.Command{
		Use:   "files RECEIVERS SIZE",
		Short: "Publish a file to many and count who uploads what",
		Long: `Start a node that publishes a file of SIZE bytes and RECEIVERS that receive it,
in this process and on loopback. Print how many copies of the file the publisher
uploads, how many the busiest receiver uploads, and how long it takes until all
have the file. The disk needs room for all copies.`,
		Example: "  zyre bench files 10 200000000",
		Args:    cli.Wants(2, 2, "RECEIVERS SIZE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			n, err := number("RECEIVERS", args[0], 1, maxNodes-1)
			if err != nil {
				return err
			}
			size, err := number("SIZE", args[1], 1, maxFileSize)
			if err != nil {
				return err
			}
			dir, err := os.MkdirTemp(dir, "zyre-bench-")
			if err != nil {
				return err
			}
			out := console.NewPrinter(cmd.OutOrStdout(), asJSON)
			return errors.Join(bench.Files(cmd.Context(), out, cmd.ErrOrStderr(), dir, n, int64(size)), out.Flush(), os.RemoveAll(dir))
		},
	}
	cmd.Flags().BoolVarP(&asJSON, "json", "j", false, "print one JSON object per line")
	cli.PathVar(cmd.Flags(), &dir, "dir", "keep the copies in this `folder` (default: where temporary files are)")
	return cmd
}

// maxFileSize bounds what a benchmark writes to a disk, for each receiver.
const maxFileSize = 1 << 30

func newBenchMesh() *cobra.Command {
	var asJSON bool
	var plan bench.MeshPlan
	cmd := &cobra.Command{
		Use:   "mesh NODES SECONDS",
		Short: "Start many nodes here; measure start, memory and idle cost",
		Long: `Start NODES nodes in this process, on loopback and a port of their own. Print
how long it takes until all are connected. Then leave them idle for SECONDS, and
print their memory use and CPU time. With --secure, each node
has a key pair, and all connections are encrypted.

With --processes, the nodes are divided among several processes, because the
limit on open files holds for each process. The time to meet includes the start
of the processes; the memory does not include what they use without nodes.`,
		Example: `  zyre bench mesh 50 10
  zyre bench mesh 50 10 --secure
  zyre bench mesh 200 10 --processes 8`,
		Args: cli.Wants(2, 2, "NODES SECONDS"),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if plan.Nodes, err = number("NODES", args[0], 2, maxNodes); err != nil {
				return err
			}
			if plan.Seconds, err = number("SECONDS", args[1], 1, maxSeconds); err != nil {
				return err
			}
			if plan.Processes < 1 || plan.Processes > plan.Nodes {
				return console.Usagef("--processes %d: want a number from 1 to NODES", plan.Processes)
			}
			run := bench.Mesh
			if plan.Processes > 1 {
				run = bench.MeshInProcesses
			}
			out := console.NewPrinter(cmd.OutOrStdout(), asJSON)
			return errors.Join(run(cmd.Context(), out, cmd.ErrOrStderr(), plan), out.Flush())
		},
	}
	cmd.Flags().BoolVar(&plan.Secure, "secure", false, "encrypt")
	cmd.Flags().IntVar(&plan.Processes, "processes", 1, "divide the nodes among this number of `processes`")
	cmd.Flags().BoolVar(&plan.Detail, "detail", false, "print goroutines, files and beacons too")
	cmd.Flags().BoolVarP(&asJSON, "json", "j", false, "print one JSON object per line")
	return cmd
}

// newMeshPart returns the command of one process of "bench mesh --processes". It ends
// when its standard input does.
func newMeshPart() *cobra.Command {
	var secure bool
	cmd := &cobra.Command{
		Use:    "mesh-part NODES ALL PORT",
		Short:  "One of the processes of mesh",
		Hidden: true,
		Args:   cli.Wants(3, 3, "NODES ALL PORT"),
		RunE: func(cmd *cobra.Command, args []string) error {
			var numbers [3]int
			for i, name := range []string{"NODES", "ALL", "PORT"} {
				var err error
				if numbers[i], err = number(name, args[i], 1, cli.MaxPort); err != nil {
					return err
				}
			}
			cfg := zyre.Config{BeaconPort: numbers[2]}
			if secure {
				cfg.Security = &zyre.Security{Allow: zyre.AllowAny}
			}
			return bench.MeshPart(cmd.Context(), cmd.InOrStdin(), cmd.OutOrStdout(), numbers[0], numbers[1], cfg)
		},
	}
	cmd.Flags().BoolVar(&secure, "secure", false, "encrypt")
	return cmd
}
