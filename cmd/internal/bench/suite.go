package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
)

// SuitePlan configures a Suite.
type SuitePlan struct {
	Rounds  int
	Scale   int    // divides counts and durations, for a quick run
	Against string // another program to measure; it prints results like Floor
	Compare string

	AgainstCurve string // like Against, for the encrypted benchmarks
	Encrypted    bool   // run only the encrypted benchmarks
}

// callStyle selects the calls that a pair of nodes uses, with flags for each side. The zero value
// selects WhisperBatch and Borrow.
type callStyle struct {
	flood []string
	sink  []string
}

var (
	whisperAndBorrow = callStyle{flood: []string{"--batch", "1"}}
	whisperAndRecv   = callStyle{flood: []string{"--batch", "1"}, sink: []string{"--recv"}}
)

// NewSuite returns a suite that prints its results to out. It returns an error if plan.Compare is
// not the result of a run on this machine.
func NewSuite(plan SuitePlan, out *console.Printer, progress io.Writer) (*Suite, error) {
	a := &Suite{plan: plan, machine: thisMachine(), out: out, progress: progress}
	if plan.Compare == "" {
		return a, nil
	}
	return a, a.readBaseline(plan.Compare)
}

// Suite runs every benchmark in child processes, and prints the medians of their results.
type Suite struct {
	plan     SuitePlan
	machine  machine
	before   map[string]float64 // the results to compare with; nil if none
	out      *console.Printer
	progress io.Writer
}

// Run prints a description of this machine, and then runs all benchmarks.
func (a *Suite) Run(ctx context.Context) error {
	a.out.Object(machineLine{a.machine})
	n := a.scaled
	steps := append(pairSteps(ctx, a.CompareWithFloor),
		func() error { return a.runAlone(ctx, "_50", "bench", "fan", "50", n(50_000), "64") },
		func() error { return a.runAlone(ctx, "", "bench", "load", "10", n(5)) },
		func() error { return a.runAlone(ctx, "_50", "bench", "mesh", "50", n(10), "--detail") },
		func() error {
			return a.runAlone(ctx, "_200", "bench", "mesh", "200", n(10), "--detail", "--processes", "8")
		},
	)
	if a.plan.Encrypted {
		steps = nil
	}
	for _, step := range append(steps, pairSteps(ctx, a.CompareEncrypted)...) {
		if err := errors.Join(step(), a.out.Flush()); err != nil {
			return err
		}
	}
	return nil
}

// scaled returns a count as an argument, divided by --scale.
func (a *Suite) scaled(count int) string { return strconv.Itoa(max(count/a.plan.Scale, 2)) }

// unitOf returns the unit of the measurement "rate" or "rtt".
func unitOf(what string) string {
	if what == "rtt" {
		return "us"
	}
	return "msg/s"
}

// CompareWithFloor alternates between measuring nodes, bare TCP and SuitePlan.Against, and prints
// the result name with a suffix. what is "rate" or "rtt".
func (a *Suite) CompareWithFloor(ctx context.Context, suffix, name, what string, n int, size string, style callStyle) error {
	count := a.scaled(n)
	contenders := []*contender{
		{measure: func() (float64, error) { return a.pair(ctx, name, what, count, size, style) }},
		{name: "floor", measure: func() (float64, error) { return runSelf(ctx, name, "bench", "floor", what, count, size, "--json") }},
	}
	if program := a.plan.Against; program != "" {
		contenders = append(contenders, &contender{name: "against", measure: func() (float64, error) {
			return runOther(ctx, program, name, what, count, size)
		}})
	}
	return a.compare(what+" of "+size+" bytes", name+"_"+suffix, unitOf(what), contenders)
}

// pair runs a two-process benchmark and returns the named result. The partner (flood or echo)
// starts first. flags are passed to both processes.
func (a *Suite) pair(ctx context.Context, name, what, count, size string, style callStyle, flags ...string) (float64, error) {
	port, err := lifecycle.FreePort()
	if err != nil {
		return 0, err
	}
	mesh := append([]string{"--interface", "lo", "--port", strconv.Itoa(port), "--json"}, flags...)
	measured := append([]string{"bench", "sink", count}, style.sink...)
	partner := append([]string{"bench", "flood", count, size}, style.flood...)
	if what == "rtt" {
		measured = []string{"bench", "rtt", count, size}
		partner = []string{"bench", "echo"}
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	c, err := lifecycle.StartChild(ctx, append(partner, mesh...)...)
	if err != nil {
		return 0, err
	}
	defer func() { _ = c.Wait() }()
	defer cancel() // echo never exits by itself
	return runSelf(ctx, name, append(measured, mesh...)...)
}

// runSelf runs this executable and returns the named result.
func runSelf(ctx context.Context, name string, args ...string) (value float64, err error) {
	c, err := lifecycle.StartChild(ctx, args...)
	if err != nil {
		return 0, err
	}
	found := false
	err = eachFigure(c, func(f figure) {
		if f.Name == name {
			value = f.number()
			found = true
		}
	})
	if err == nil && !found {
		err = errors.New("the benchmark did not print " + name)
	}
	if err != nil {
		err = fmt.Errorf("zyre %s: %w", strings.Join(args, " "), err)
	}
	return value, err
}

// runOther runs another program and returns the named result from its text output.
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

// runAlone runs a benchmark that has no baseline and prints its results, with suffix appended to
// their names.
func (a *Suite) runAlone(ctx context.Context, suffix string, args ...string) error {
	_, _ = fmt.Fprintln(a.progress, strings.Join(args, " "))
	c, err := lifecycle.StartChild(ctx, append(args, "--json")...)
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

// figure prints a result, and its change if there is an earlier one to compare with.
func (a *Suite) figure(name string, value float64, digits int, unit string) {
	printFigure(a.out, name, strconv.FormatFloat(value, 'f', digits, 64), unit)
	if was, ok := a.before[name]; ok && was != 0 {
		printFigure(a.out, name+"_change", strconv.FormatFloat(100*(value-was)/was, 'f', 1, 64), "%")
	}
}

// median returns the middle value, or the lower of the two middle values.
func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return sorted[(len(sorted)-1)/2]
}

// ratios returns the median of the per-round ratios. Comparing within a round cancels out most
// changes in the machine's load.
func ratios(a, b []float64) float64 {
	r := make([]float64, len(a))
	for i := range a {
		r[i] = a[i] / max(b[i], 1e-9)
	}
	return median(r)
}
