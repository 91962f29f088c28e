// Package testercmd defines the command "tester" and its subcommands.
package testercmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/outfile"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/tally"
	"github.com/zyremesh/go-zyre/tester/trace"
)

// New returns the command "tester".
func New() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "tester",
		Short: "Test your program, or this library, under network faults",
		Long: `Test how a distributed program copes with faults. "zyre tester app" runs your
program on several virtual hosts, injects network partitions and crashes, and
checks the result. Go programs can also be tested in virtual time, with package
zyretest.

To distribute a test suite over several machines, see "zyre help farm".

The other commands stress-test this library. They check its guarantees, for
example that messages arrive in order and that any loss is reported. They print
each violation with its time and the nodes involved, and exit with code 1 if
they find any.`,
		Example: `  zyre tester app --check ./check.sh -- ./myapp
  zyre tester sim --seeds 100
  zyre tester swarm --nodes 20 --duration 30s
  zyre tester mutate --secure
  zyre tester cluster --quick`,
		Args: cli.Subcommand("app, inject, sim, swarm, mutate, cluster, agent, run or show"),
	}
	cli.AddGroup(cmd, "Test your program", newTesterApp(), newTesterInject())
	cli.AddGroup(cmd, "Test this library",
		newTesterSim(), newTesterSwarm(), newTesterMutate(), newTesterCluster(), newTesterAgent(), newTesterRun(), newTesterShow())
	cmd.AddCommand(newTesterHouse())
	return cmd
}

// newTesterHouse returns the hidden command that testers use to run nodes in a child process, which
// they can kill.
func newTesterHouse() *cobra.Command {
	return &cobra.Command{
		Use:    "house",
		Short:  "Run nodes on behalf of a tester process",
		Hidden: true,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return actor.Serve(cmd.InOrStdin(), cmd.OutOrStdout())
		},
	}
}

// startHouse starts this program as a child process that runs nodes.
func startHouse(sink actor.Sink) (*actor.Process, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(self, houseArgs...)
	cmd.Stderr = os.Stderr
	return actor.StartProcess(cmd, sink)
}

var houseArgs = []string{"tester", "house"}

// withTrace calls work with a writer for the trace file at path, or with nil if path is empty.
func withTrace(cmd *cobra.Command, path string, work func(*trace.Writer) error) error {
	if path == "" {
		return work(nil)
	}
	if err := outfile.Check(cmd, path, outfile.Trace); err != nil {
		return fmt.Errorf("--trace: %w", err)
	}
	w, err := trace.Create(path)
	if err != nil {
		return err
	}
	err = work(w)
	return errors.Join(err, w.Close())
}

// checkHTML returns an error if the report of --html must not or cannot be saved at path, which may be empty.
func checkHTML(cmd *cobra.Command, path string) error {
	if path == "" {
		return nil
	}
	err := outfile.Check(cmd, path, outfile.Other)
	if err == nil {
		err = disk.CheckSavable(path)
	}
	if err != nil {
		return fmt.Errorf("--html: %w", err)
	}
	return nil
}

// stopped returns an error that reports the interruption if ctx has ended, and otherwise err.
func stopped(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return errors.New("interrupted: the test is incomplete")
	}
	return err
}

// printFigures prints the statistics of a history.
func printFigures(p *console.Printer, f *tally.Figures) {
	p.Linef("  %-12s %d started, %d stopped gracefully, %d crashed", "nodes", f.Starts, f.Stops, f.Crashes)
	p.Linef("  %-12s %d ENTER, %d EXIT, %d EVASIVE", "events", f.Enters, f.Exits, f.Evasive)
	p.Linef("  %-12s %d joined or left", "groups", f.Changes)
	p.Linef("  %-12s %d whispers and %d shouts sent, %d delivered, %d reported lost",
		"messages", f.Whispers, f.Shouts, f.Delivered, f.Lost)
	for _, t := range []struct {
		name, what string
		times      tally.Times
	}{
		{"discovery", "from a node's start to ENTER", f.Discovery},
		{"parting", "from a graceful stop to EXIT", f.Parting},
		{"detection", "from a crash to EXIT", f.Detection},
	} {
		p.Linef("  %-12s %v (%s)", t.name, t.times, t.what)
	}
}

// printViolation prints one violation.
func printViolation(p *console.Printer, line string) {
	p.Object(struct {
		Type string `json:"type"`
		Text string `json:"text"`
	}{"VIOLATION", line})
	p.Linef("VIOLATION %s", console.Escape(line))
	_ = p.Flush() // p retains the error
}

// violated returns the error for a test that found n violations, or nil if n is 0.
func violated(n int) error {
	if n == 0 {
		return nil
	}
	return fmt.Errorf("%d violations of the mesh guarantees", n)
}
