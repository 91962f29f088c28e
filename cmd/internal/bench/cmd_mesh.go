package bench

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/disk/tempdir"
	"github.com/zyremesh/go-zyre/zyre"
)

func newBenchFan() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "fan NODES COUNT SIZE",
		Short: "Measure the throughput of shouts to many members",
		Long: `Start a sender and NODES group members in this process, on loopback with a
private beacon port. Shout COUNT messages of SIZE bytes and print the deliveries
per second, measured from the first shout until every member has received the
last.`,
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
			return errors.Join(Fan(cmd.Context(), out, cmd.ErrOrStderr(), nodes, count, size), out.Flush())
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
		Short: "Measure the distribution of a file to many receivers",
		Long: `Start a node that publishes a file of SIZE bytes and RECEIVERS nodes that
receive it, all in this process and on loopback. Print how many copies of the
file the publisher and the busiest receiver upload, and how long it takes until
every receiver has the file. The disk must have room for all copies.`,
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
			dir, err := tempdir.Make(dir, "zyre-bench-")
			if err != nil {
				return err
			}
			out := console.NewPrinter(cmd.OutOrStdout(), asJSON)
			return errors.Join(Files(cmd.Context(), out, cmd.ErrOrStderr(), dir, n, int64(size)), out.Flush(), tempdir.Remove(dir))
		},
	}
	cmd.Flags().BoolVarP(&asJSON, "json", "j", false, "print one JSON object per line")
	cli.PathVar(cmd.Flags(), &dir, "dir", "store the copies in this `directory` (default: the system's temporary directory)")
	return cmd
}

// maxFileSize limits how many bytes the benchmark writes to disk per receiver.
const maxFileSize = 1 << 30

func newBenchMesh() *cobra.Command {
	var asJSON bool
	var plan MeshPlan
	cmd := &cobra.Command{
		Use:   "mesh NODES SECONDS",
		Short: "Measure a large mesh's startup time, memory and idle CPU",
		Long: `Start NODES nodes in this process, on loopback with a private beacon port, and
print how long they take to connect to each other. Then leave them idle for
SECONDS, and print their memory use and CPU time. With --secure, each node has a
key pair and all connections are encrypted.

Use --processes to spread the nodes over several processes, since the open file
limit applies per process. The connection time then includes starting the
processes. The memory figure counts only what the nodes add to each process.`,
		Example: `  zyre bench mesh 50 10
  zyre bench mesh 50 10 --secure
  zyre bench mesh 200 10 --processes 8`,
		Args: cli.Wants(2, 2, "NODES SECONDS"),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			plan.Nodes, err = number("NODES", args[0], 2, maxNodes)
			if err != nil {
				return err
			}
			plan.Seconds, err = number("SECONDS", args[1], 1, maxSeconds)
			if err != nil {
				return err
			}
			if plan.Processes < 1 || plan.Processes > plan.Nodes {
				return console.Usagef("--processes %d: expected a number from 1 to NODES", plan.Processes)
			}
			run := Mesh
			if plan.Processes > 1 {
				run = MeshInProcesses
			}
			out := console.NewPrinter(cmd.OutOrStdout(), asJSON)
			return errors.Join(run(cmd.Context(), out, cmd.ErrOrStderr(), plan), out.Flush())
		},
	}
	cmd.Flags().BoolVar(&plan.Secure, "secure", false, "encrypt all connections")
	cmd.Flags().IntVar(&plan.Processes, "processes", 1, "spread the nodes over `N` processes")
	cmd.Flags().BoolVar(&plan.Detail, "detail", false, "also print the numbers of goroutines, open files and beacons")
	cmd.Flags().BoolVarP(&asJSON, "json", "j", false, "print one JSON object per line")
	return cmd
}

// newMeshPart returns the hidden command that "bench mesh --processes" runs in each child process.
// It exits when its standard input is closed.
func newMeshPart() *cobra.Command {
	var secure bool
	cmd := &cobra.Command{
		Use:    "mesh-part NODES ALL PORT",
		Short:  "Run a child process of mesh",
		Hidden: true,
		Args:   cli.Wants(3, 3, "NODES ALL PORT"),
		RunE: func(cmd *cobra.Command, args []string) error {
			var numbers [3]int
			for i, name := range []string{"NODES", "ALL", "PORT"} {
				var err error
				numbers[i], err = number(name, args[i], 1, cli.MaxPort)
				if err != nil {
					return err
				}
			}
			cfg := zyre.Config{BeaconPort: numbers[2]}
			if secure {
				cfg.Security = &zyre.Security{Allow: zyre.AllowAny}
			}
			return MeshPart(cmd.Context(), cmd.InOrStdin(), cmd.OutOrStdout(), numbers[0], numbers[1], cfg)
		},
	}
	cmd.Flags().BoolVar(&secure, "secure", false, "encrypt all connections")
	return cmd
}
