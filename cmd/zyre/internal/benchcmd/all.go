package benchcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
)

// benchAllPlan has the flags of "bench all".
type benchAllPlan struct {
	rounds  int
	scale   int    // divides counts and times: for a quick look
	against string // a program that prints the figures of floor
	compare string

	againstCurve string // the same as against, with CURVE
	encrypted    bool   // only the measurements with encryption
}

func newBenchAll() *cobra.Command {
	var asJSON bool
	var plan benchAllPlan
	cmd := &cobra.Command{
		Use:   "all",
		Short: "Measure everything beside the floor",
		Long: `Measure rate, round trip, fan-out, load, and meshes, in processes of this
program on loopback. Rates and round trips are measured in turn with those of
the floor, so that both see the same conditions. The results are the medians of
several rounds, and the median ratio. It takes about four minutes, and needs a
computer that is otherwise idle.

Encrypted nodes are measured in turn with unencrypted ones, and with the floor
over TLS. --encrypted runs only these measurements.

--against measures another program in the same turns: it is run with the
arguments "rate COUNT SIZE" or "rtt COUNT SIZE" and prints the lines of floor.
--against-curve does the same for the encrypted measurements, with "curve" as
a fourth argument.

--compare prints the change since an earlier run, whose --json output is in a
file. Both runs must be from the same computer.`,
		Example: `  zyre bench all
  zyre bench all --json > before.json
  zyre bench all --compare before.json`,
		Args: cli.Wants(0, 0, ""),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if plan.rounds < 1 || plan.scale < 1 {
				return console.Usagef("--rounds %d --scale %d: want 1 or more", plan.rounds, plan.scale)
			}
			if err := cmp.Or(findProgram("against", plan.against), findProgram("against-curve", plan.againstCurve)); err != nil {
				return err
			}
			a := benchAllRun{plan: plan, machine: thisMachine(), progress: cmd.ErrOrStderr()}
			if plan.compare != "" {
				if err := a.readBaseline(plan.compare); err != nil {
					return err
				}
			}
			a.out = console.NewPrinter(cmd.OutOrStdout(), asJSON)
			a.out.Object(machineLine{a.machine})
			return errors.Join(a.runAll(cmd.Context()), a.out.Flush())
		},
	}
	fs := cmd.Flags()
	fs.IntVar(&plan.rounds, "rounds", 5, "number of `rounds`; the results are their medians")
	fs.IntVar(&plan.scale, "scale", 1, "divide all counts by this `number`, for a quick look")
	cli.PathVar(fs, &plan.against, "against", "measure this `program` in the same turns")
	cli.PathVar(fs, &plan.againstCurve, "against-curve", "measure this `program` in turn with encrypted nodes")
	fs.BoolVar(&plan.encrypted, "encrypted", false, "run only the measurements with encryption")
	cli.PathVar(fs, &plan.compare, "compare", "print the change since the run in this `file`")
	fs.BoolVarP(&asJSON, "json", "j", false, "print one JSON object per line")
	return cmd
}

// findProgram returns a usage error if a flag is set and does not name a program.
func findProgram(flag, program string) error {
	if program == "" {
		return nil
	}
	if _, err := exec.LookPath(program); err != nil {
		return console.Usagef("--%s %s: want a program, by its path or one in PATH: %w", flag, program, err)
	}
	return nil
}

// benchAllRun is one run of "bench all".
type benchAllRun struct {
	plan     benchAllPlan
	machine  machine
	before   map[string]float64 // the figures to compare with; nil if none
	out      *console.Printer
	progress io.Writer
}

// runAll takes all measurements.
func (a *benchAllRun) runAll(ctx context.Context) error {
	n := a.scaled
	steps := []func() error{
		func() error { return a.compareWithFloor(ctx, "64", "whisper_rate", "rate", n(10_000_000), "64") },
		func() error {
			return a.compareWithFloor(ctx, "64_single", "whisper_rate", "rate", n(10_000_000), "64", "--batch", "1")
		},
		func() error { return a.compareWithFloor(ctx, "64K", "whisper_rate", "rate", n(40_000), "65536") },
		func() error { return a.compareWithFloor(ctx, "64", "rtt_p50", "rtt", n(20_000), "64") },
		func() error { return a.runAlone(ctx, "_50", "bench", "fan", "50", n(50_000), "64") },
		func() error { return a.runAlone(ctx, "", "bench", "load", "10", n(5)) },
		func() error { return a.runAlone(ctx, "_50", "bench", "mesh", "50", n(10), "--detail") },
		func() error {
			return a.runAlone(ctx, "_200", "bench", "mesh", "200", n(10), "--detail", "--processes", "8")
		},
	}
	if a.plan.encrypted {
		steps = nil
	}
	for _, step := range append(steps, a.encryptedSteps(ctx)...) {
		if err := errors.Join(step(), a.out.Flush()); err != nil {
			return err
		}
	}
	return nil
}

// scaled returns a count as an argument, divided by --scale.
func (a *benchAllRun) scaled(count int) string { return strconv.Itoa(max(count/a.plan.scale, 2)) }

// unitOf returns the unit of the measurement "rate" or "rtt".
func unitOf(what string) string {
	if what == "rtt" {
		return "us"
	}
	return "msg/s"
}

// compareWithFloor measures one of our figures, that of the floor and that of
// plan.against in turn. The options go to our flood.
func (a *benchAllRun) compareWithFloor(ctx context.Context, suffix, name, what, count, size string, options ...string) error {
	var ours, floors, others []float64
	for round := range a.plan.rounds {
		_, _ = fmt.Fprintf(a.progress, "%s of %s bytes, round %d of %d\n", what, size, round+1, a.plan.rounds)
		v, err := a.pair(ctx, name, what, count, size, options)
		ours = append(ours, v)
		if err == nil {
			v, err = runSelf(ctx, name, "bench", "floor", what, count, size, "--json")
			floors = append(floors, v)
		}
		if err == nil && a.plan.against != "" {
			v, err = runOther(ctx, a.plan.against, name, what, count, size)
			others = append(others, v)
		}
		if err != nil {
			return err
		}
	}
	unit, digits := unitOf(what), 0
	name += "_" + suffix
	a.figure(name, median(ours), digits, unit)
	a.figure(name+"_floor", median(floors), digits, unit)
	a.figure(name+"_of_floor", ratios(ours, floors), 2, "times")
	if len(others) > 0 {
		a.figure(name+"_against", median(others), digits, unit)
		a.figure(name+"_of_against", ratios(ours, others), 2, "times")
	}
	return nil
}

// pair measures a figure with two processes, which find each other. The process that
// answers starts first. The options go to flood, and the flags to both processes.
func (a *benchAllRun) pair(ctx context.Context, name, what, count, size string, options []string, flags ...string) (float64, error) {
	port, err := cli.FreePort()
	if err != nil {
		return 0, err
	}
	mesh := append([]string{"--interface", "lo", "--port", strconv.Itoa(port), "--json"}, flags...)
	measured, partner := []string{"bench", "sink", count}, append([]string{"bench", "flood", count, size}, options...)
	if what == "rtt" {
		measured, partner = []string{"bench", "rtt", count, size}, []string{"bench", "echo"}
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	c, err := cli.StartChild(ctx, append(partner, mesh...)...)
	if err != nil {
		return 0, err
	}
	defer func() { _ = c.Wait() }()
	defer cancel() // echo does not end on its own
	return runSelf(ctx, name, append(measured, mesh...)...)
}

// runSelf runs this program and returns one of the figures that it prints.
func runSelf(ctx context.Context, name string, args ...string) (value float64, err error) {
	c, err := cli.StartChild(ctx, args...)
	if err != nil {
		return 0, err
	}
	found := false
	err = eachFigure(c, func(f figure) {
		if f.Name == name {
			value, found = f.number(), true
		}
	})
	if err == nil && !found {
		err = errors.New("it did not print " + name)
	}
	if err != nil {
		err = fmt.Errorf("zyre %s: %w", strings.Join(args, " "), err)
	}
	return value, err
}

// runOther runs another program, which prints text, and returns one of its figures.
func runOther(ctx context.Context, program, name string, args ...string) (float64, error) {
	printed, err := exec.CommandContext(ctx, program, args...).Output()
	if err != nil {
		return 0, fmt.Errorf("%s %s: %w", program, strings.Join(args, " "), err)
	}
	for line := range strings.Lines(string(printed)) {
		if words := strings.Fields(line); len(words) > 1 && words[0] == name {
			return strconv.ParseFloat(words[1], 64)
		}
	}
	return 0, fmt.Errorf("%s %s did not print %s", program, strings.Join(args, " "), name)
}

// runAlone runs a benchmark that has no floor and passes on its figures, with suffix at
// the end of their names.
func (a *benchAllRun) runAlone(ctx context.Context, suffix string, args ...string) error {
	_, _ = fmt.Fprintln(a.progress, strings.Join(args, " "))
	c, err := cli.StartChild(ctx, append(args, "--json")...)
	if err != nil {
		return err
	}
	err = eachFigure(c, func(f figure) {
		if text, ok := f.Value.(string); ok { // "50 of 50 nodes in 293"
			words := strings.Fields(text)
			f.Value, _ = strconv.ParseFloat(words[len(words)-1], 64)
		}
		digits := 0
		if v := f.number(); v != float64(int64(v)) {
			digits = 1
		}
		a.figure(f.Name+suffix, f.number(), digits, f.Unit)
	})
	if err != nil {
		return fmt.Errorf("zyre %s: %w", strings.Join(args, " "), err)
	}
	return nil
}

// figure prints a figure and, if there is something to compare with, its change.
func (a *benchAllRun) figure(name string, value float64, digits int, unit string) {
	printFigure(a.out, name, strconv.FormatFloat(value, 'f', digits, 64), unit)
	if was, ok := a.before[name]; ok && was != 0 {
		printFigure(a.out, name+"_change", strconv.FormatFloat(100*(value-was)/was, 'f', 1, 64), "%")
	}
}

// median is the middle value; the lower one of two.
func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return sorted[(len(sorted)-1)/2]
}

// ratios returns the median of the ratios of each round: the load of the computer is the
// same within a round.
func ratios(a, b []float64) float64 {
	r := make([]float64, len(a))
	for i := range a {
		r[i] = a[i] / max(b[i], 1e-9)
	}
	return median(r)
}
