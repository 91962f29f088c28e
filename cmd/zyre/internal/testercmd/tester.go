// Package testercmd defines the command "tester" and its subcommands.
package testercmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/tally"
	"github.com/zyremesh/go-zyre/tester/trace"
)

// New returns the command "tester".
func New() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "tester",
		Short: "Test your program, or this library, on a network with faults",
		Long: `Test your program: "zyre tester app" runs it on several hosts, splits their
network, kills them, and checks the result. Programs in Go can also be tested in
virtual time, with package zyretest.

Spread your tests: "zyre call --each" runs them on all machines that serve them.
docs/guide/farm.md shows how.

The other commands test this library. They put nodes under stress, and print
each broken promise with its time and its nodes. The exit code is then 1.`,
		Example: `  zyre tester app --check ./check.sh -- ./myapp
  zyre tester sim --seeds 100
  zyre tester swarm --nodes 20 --duration 30s
  zyre tester mutate --secure
  zyre tester cluster --quick`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return console.Usagef("%s wants one of app, sim, swarm, mutate, cluster, agent, run, show", cmd.CommandPath())
			}
			return cli.NoSuchCommand(cmd, args)
		},
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	addGroup(cmd, "Test your program", newTesterApp())
	addGroup(cmd, "Test this library",
		newTesterSim(), newTesterSwarm(), newTesterMutate(), newTesterCluster(), newTesterAgent(), newTesterRun(), newTesterShow())
	cmd.AddCommand(newTesterHouse())
	return cmd
}

// addGroup adds commands that the help lists under title.
func addGroup(parent *cobra.Command, title string, commands ...*cobra.Command) {
	parent.AddGroup(&cobra.Group{ID: title, Title: title})
	for _, cmd := range commands {
		cmd.GroupID = title
	}
	parent.AddCommand(commands...)
}

// newTesterHouse returns the command of a process in which testers run nodes that they
// want to kill.
func newTesterHouse() *cobra.Command {
	return &cobra.Command{
		Use:    "house",
		Short:  "Run nodes for another process of this program",
		Hidden: true,
		Args:   cli.Wants(0, 0, ""),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return actor.Serve(cmd.InOrStdin(), cmd.OutOrStdout())
		},
	}
}

// startHouse starts this program as a house.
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

// withTrace lets work write a history to a file; "" is no file.
func withTrace(path string, work func(*trace.Writer) error) error {
	if path == "" {
		return work(nil)
	}
	w, err := trace.Create(path)
	if err != nil {
		return err
	}
	err = work(w)
	return errors.Join(err, w.Close())
}

// stopped is the error of a test that was interrupted.
func stopped(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return errors.New("interrupted: the test is not complete")
	}
	return err
}

// printFigures prints what happened in a history.
func printFigures(p *console.Printer, f *tally.Figures) {
	p.Linef("  %-12s %d started, %d stopped politely, %d crashed", "nodes", f.Starts, f.Stops, f.Crashes)
	p.Linef("  %-12s %d ENTER, %d EXIT, %d EVASIVE", "events", f.Enters, f.Exits, f.Evasive)
	p.Linef("  %-12s %d joined or left", "groups", f.Changes)
	p.Linef("  %-12s %d whispers and %d shouts sent, %d delivered, %d reported lost",
		"messages", f.Whispers, f.Shouts, f.Delivered, f.Lost)
	for _, t := range []struct {
		name, what string
		times      tally.Times
	}{
		{"discovery", "from a node's start to ENTER", f.Discovery},
		{"parting", "from a polite stop to EXIT", f.Parting},
		{"detection", "from a crash to EXIT", f.Detection},
	} {
		p.Linef("  %-12s %v (%s)", t.name, t.times, t.what)
	}
}

// printViolation prints a broken promise.
func printViolation(p *console.Printer, line string) {
	p.Object(struct {
		Type string `json:"type"`
		Text string `json:"text"`
	}{"VIOLATION", line})
	p.Linef("VIOLATION %s", console.Escape(line))
	_ = p.Flush() // the error sticks
}

// violated is the error of a test that found n violations.
func violated(n int) error {
	if n == 0 {
		return nil
	}
	return fmt.Errorf("%d violations of the promises of a mesh", n)
}
