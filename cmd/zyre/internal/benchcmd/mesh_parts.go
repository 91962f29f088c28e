package benchcmd

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/zyre"
)

// benchMeshParts is benchMesh in several processes. Each reports when its nodes
// have met all others, waits for a line, and reports what they cost.
func benchMeshParts(ctx context.Context, out *console.Printer, progress io.Writer, plan meshPlan) error {
	port, err := cli.FreePort()
	if err != nil {
		return err
	}
	idle := time.Duration(plan.seconds) * time.Second
	ctx, cancel := context.WithTimeout(ctx, 2*meshTime(plan.nodes)+idle)
	defer cancel()
	began := time.Now()
	parts := make([]*json.Decoder, plan.processes)
	children := make([]*cli.Child, plan.processes)
	for i := range parts {
		share := (plan.nodes + i) / plan.processes // the shares are plan.nodes together
		c, err := cli.StartChild(ctx, "bench", "mesh-part", strconv.Itoa(share), strconv.Itoa(plan.nodes), strconv.Itoa(port),
			fmt.Sprintf("--secure=%t", plan.secure))
		if err != nil {
			return err
		}
		defer func() { _ = c.Wait() }()
		defer cancel() // so that reap cannot wait forever
		children[i], parts[i] = c, json.NewDecoder(c.Out)
	}
	met, last := 0, began
	for i, part := range parts {
		var r partReady
		if err := part.Decode(&r); err != nil {
			return fmt.Errorf("process %d of %d: %w", i+1, plan.processes, err)
		}
		met += r.Met
		if r.At.After(last) {
			last = r.At
		}
	}
	printMeshReady(out, met, plan.nodes, last.Sub(began))
	if err := out.Flush(); err != nil || met < plan.nodes {
		return errors.Join(err, fmt.Errorf("only %d of %d nodes have met all others", met, plan.nodes))
	}
	_, _ = fmt.Fprintf(progress, "idle for %v in %d processes\n", idle, plan.processes)
	sum, err := partCosts(children, parts, idle)
	printMeshCost(out, sum, plan)
	return err
}

// partCosts has all processes idle at the same time, and adds up their costs.
func partCosts(children []*cli.Child, parts []*json.Decoder, idle time.Duration) (sum meshCost, err error) {
	for _, c := range children {
		if _, err := fmt.Fprintln(c.In, idle); err != nil {
			return sum, err
		}
	}
	for _, part := range parts {
		var c meshCost
		if err := part.Decode(&c); err != nil {
			return sum, err
		}
		sum.Idle = max(sum.Idle, c.Idle)
		sum.Resident += c.Resident
		sum.Processor += c.Processor
		sum.Goroutines += c.Goroutines
		sum.Files += c.Files
		sum.Beacons += c.Beacons
	}
	return sum, nil
}

// partReady is the first report of a part of a mesh.
type partReady struct {
	Met int // nodes that have met all others
	At  time.Time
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
			return meshPart(cmd.Context(), cmd.InOrStdin(), cmd.OutOrStdout(), numbers[0], numbers[1], cfg)
		},
	}
	cmd.Flags().BoolVar(&secure, "secure", false, "encrypt")
	return cmd
}

func meshPart(ctx context.Context, in io.Reader, out io.Writer, nodes, all int, cfg zyre.Config) error {
	before := residentBytes()
	m, err := startPart(ctx, nodes, all, cfg, "")
	if err != nil {
		return err
	}
	defer m.end()
	met, _ := m.awaitAll(ctx, meshTime(all)) // the parent process checks the number
	reports := json.NewEncoder(out)
	if err := reports.Encode(partReady{Met: met, At: time.Now()}); err != nil {
		return err
	}
	orders := bufio.NewScanner(in)
	for orders.Scan() {
		length, err := time.ParseDuration(orders.Text())
		if err != nil {
			return err
		}
		cost, err := m.idle(ctx, length)
		if err != nil {
			return err
		}
		cost.Resident = max(cost.Resident-before, 0)
		if err := reports.Encode(cost); err != nil {
			return err
		}
	}
	return nil
}
