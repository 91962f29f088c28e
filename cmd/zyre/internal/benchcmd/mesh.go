package benchcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
)

// meshPlan has the flags of "bench mesh".
type meshPlan struct {
	nodes, seconds, processes int
	secure, detail            bool
}

func newBenchMesh() *cobra.Command {
	var asJSON bool
	var plan meshPlan
	cmd := &cobra.Command{
		Use:   "mesh NODES SECONDS",
		Short: "Start many nodes here; measure start, memory and idle cost",
		Long: `Start NODES nodes in this process, on loopback and a port of their own. Print
how long it takes until all have met. Then leave them idle for SECONDS, and
print the memory and the processor time that they use. With --secure, each node
has a key pair, and all connections are encrypted.

With --processes, the nodes are divided among several processes, because the
limit on open files holds for each process. The time to meet includes the start
of the processes; the memory does not include what they use without nodes.`,
		Example: `  zyre bench mesh 50 10
  zyre bench mesh 50 10 --secure
  zyre bench mesh 200 10 --processes 8`,
		Args: cli.Wants(2, 2, "NODES SECONDS"),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if plan.nodes, err = number("NODES", args[0], 2, maxNodes); err != nil {
				return err
			}
			if plan.seconds, err = number("SECONDS", args[1], 1, maxSeconds); err != nil {
				return err
			}
			if plan.processes < 1 || plan.processes > plan.nodes {
				return console.Usagef("--processes %d: want a number from 1 to NODES", plan.processes)
			}
			run := benchMesh
			if plan.processes > 1 {
				run = benchMeshParts
			}
			out := console.NewPrinter(cmd.OutOrStdout(), asJSON)
			return errors.Join(run(cmd.Context(), out, cmd.ErrOrStderr(), plan), out.Flush())
		},
	}
	cmd.Flags().BoolVar(&plan.secure, "secure", false, "encrypt")
	cmd.Flags().IntVar(&plan.processes, "processes", 1, "divide the nodes among this number of `processes`")
	cmd.Flags().BoolVar(&plan.detail, "detail", false, "print goroutines, files and beacons too")
	cmd.Flags().BoolVarP(&asJSON, "json", "j", false, "print one JSON object per line")
	return cmd
}

// benchMesh measures a mesh in this process.
func benchMesh(ctx context.Context, out *console.Printer, progress io.Writer, plan meshPlan) error {
	if err := cli.EnoughFiles(plan.nodes); err != nil {
		return err
	}
	before := residentBytes()
	began := time.Now()
	m, err := startMesh(ctx, plan.nodes, "", plan.secure)
	if err != nil {
		return err
	}
	defer m.end()
	met, err := m.awaitAll(ctx, meshTime(plan.nodes))
	printMeshReady(out, met, plan.nodes, time.Since(began))
	if err := errors.Join(err, out.Flush()); err != nil {
		return err
	}
	_, _ = fmt.Fprintf(progress, "idle for %d s\n", plan.seconds)
	cost, err := m.idle(ctx, time.Duration(plan.seconds)*time.Second)
	if err != nil {
		return err
	}
	cost.Resident = max(cost.Resident-before, 0)
	printMeshCost(out, cost, plan)
	return nil
}

// meshCost is what an idle mesh costs one process or several.
type meshCost struct {
	Resident   int64         // bytes
	Processor  time.Duration // in Idle
	Idle       time.Duration
	Goroutines int
	Files      int    // 0: unknown
	Beacons    uint64 // heard by all nodes in Idle
}

// idle leaves the mesh alone for a while and measures what it costs.
func (m *localMesh) idle(ctx context.Context, length time.Duration) (c meshCost, err error) {
	began, before, heard := time.Now(), cli.CPUTime(), m.beacons()
	if err := lifecycle.Pause(ctx, length); err != nil {
		return c, err
	}
	return meshCost{
		Idle: time.Since(began), Processor: cli.CPUTime() - before, Beacons: m.beacons() - heard,
		Resident: residentBytes(), Goroutines: runtime.NumGoroutine(), Files: openFiles(),
	}, nil
}

// beacons returns how many beacons all nodes have heard.
func (m *localMesh) beacons() (heard uint64) {
	for _, mb := range m.members {
		heard += mb.node.Stats().Beacons
	}
	return heard
}

// openFiles returns how many file descriptors this process has open, or 0 if that is
// unknown.
func openFiles() int {
	files, _ := os.ReadDir("/proc/self/fd")
	return len(files)
}

func printMeshReady(p *console.Printer, met, nodes int, took time.Duration) {
	printFigure(p, "mesh_ready", fmt.Sprintf("%d of %d nodes in %d", met, nodes, took.Milliseconds()), "ms")
}

func printMeshCost(p *console.Printer, c meshCost, plan meshPlan) {
	nodes := int64(plan.nodes)
	printFigure(p, "mesh_rss", fmt.Sprint(c.Resident/nodes>>10), "KiB/node")
	printFigure(p, "mesh_idle_cpu", fmt.Sprintf("%.1f", 100*float64(c.Processor)/float64(c.Idle)), "%")
	if !plan.detail {
		return
	}
	printFigure(p, "mesh_goroutines", fmt.Sprintf("%.1f", float64(c.Goroutines)/float64(nodes)), "/node")
	printFigure(p, "mesh_files", fmt.Sprintf("%.1f", float64(c.Files)/float64(nodes)), "/node")
	printFigure(p, "mesh_beacons", fmt.Sprintf("%.1f", float64(c.Beacons)/c.Idle.Seconds()/float64(nodes)), "heard/s/node")
}

// meshTime bounds how long a mesh may take to form.
func meshTime(nodes int) time.Duration {
	return 30*time.Second + time.Duration(nodes)*200*time.Millisecond
}
