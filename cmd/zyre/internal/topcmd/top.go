// Package topcmd has the command "top", which watches the peers of a mesh.
package topcmd

import (
	"context"
	"os"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// New returns the command "top".
func New() *cobra.Command {
	flags := cli.MeshFlags{Brief: true}
	var every time.Duration
	var count int
	cmd := &cobra.Command{
		Use:   "top",
		Short: "Watch the peers live: state, round trip, rates, queues",
		Long: `Join the mesh and watch its peers: how well each answers, its round trip, its
path, what is queued to it, and what it sends to this node: its whispers, and
the shouts in every --group.

Keys: arrows choose a peer, Enter shows all of it; s chooses what to sort by, r
reverses; / filters by name, member, role, ID, endpoint, path, group or header;
space stops the picture; q leaves.

When standard output is no terminal, or with --json, a table or an object a
peer is printed each --every, --count times.`,
		Example: `  zyre top
  zyre top --group CHAT --every 500ms
  zyre top --json --count 1 | jq -r 'select(.rtt_us > 9000).name'`,
		Args: cli.Wants(0, 0, ""),
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case every < minTopInterval:
				return console.Usagef("--every %v: at least %v", every, minTopInterval)
			case count < 0:
				return console.Usagef("--count %d: must not be negative", count)
			}
			in, inOK := cmd.InOrStdin().(*os.File)
			onTerminal := inOK && term.IsTerminal(int(in.Fd())) && console.IsTerminal(cmd.OutOrStdout()) && !flags.JSON
			if onTerminal && !cmd.Flags().Changed("log-level") {
				flags.LogLevel = "off" // log lines would spoil the screen
			}
			return runTop(cmd, &flags, onTerminal && count == 0, every, count)
		},
	}
	cli.DurationVar(cmd.Flags(), &every, "every", time.Second, "`time` between two updates")
	cmd.Flags().IntVar(&count, "count", 0, "end after this `number` of tables (default: never)")
	flags.Add(cmd)
	return cmd
}

// runTop joins the mesh, and shows the live page or prints tables.
func runTop(cmd *cobra.Command, flags *cli.MeshFlags, hasPage bool, every time.Duration, count int) error {
	var hint keptHint
	if hasPage { // The page shows the hint, and standard error gets it afterwards.
		flags.ShowHint = hint.set
		defer func() { cli.WriteHint(cmd.ErrOrStderr(), hint.get()) }()
	}
	return flags.WithNode(cmd, func(ctx context.Context, node *zyre.Node, out *console.Printer) error {
		m, err := service.Attach(node, service.Options{})
		if err != nil {
			return err
		}
		defer func() { _ = m.Close(context.WithoutCancel(ctx)) }() // it offers nothing
		t := newTopMeter(node, time.Now())
		t.hint = &hint
		asking := make(chan struct{})
		defer func() { <-asking }()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		go func() {
			defer close(asking)
			t.askServices(ctx, m)
		}()
		if hasPage {
			return watchTop(ctx, cmd, t, every)
		}
		return printTop(ctx, t, out, every, count)
	})
}

// minTopInterval is the shortest time between two samples.
const minTopInterval = 100 * time.Millisecond

// watchTop shows the live page until the user or ctx ends it.
func watchTop(ctx context.Context, cmd *cobra.Command, t *topMeter, every time.Duration) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := make(chan struct{})
	go func() {
		defer close(done)
		t.count(ctx)
	}()
	_, err := tea.NewProgram(newTopModel(t, every, console.PaletteOf(cmd.OutOrStdout())), tea.WithContext(ctx),
		tea.WithInput(cmd.InOrStdin()), tea.WithOutput(cmd.OutOrStdout()), tea.WithoutSignalHandler()).Run()
	ended := ctx.Err() != nil // by a signal, which is not a failure
	cancel()
	<-done
	if ended {
		return nil
	}
	return err
}

// printTop prints count samples, or until ctx ends if count is 0.
func printTop(ctx context.Context, t *topMeter, out *console.Printer, every time.Duration, count int) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := make(chan struct{})
	go func() {
		defer close(done)
		t.count(ctx)
	}()
	defer func() { <-done }()
	defer cancel()
	tick := time.NewTicker(every)
	defer tick.Stop()
	for n := 0; count == 0 || n < count; n++ {
		select {
		case <-ctx.Done():
			return nil
		case now := <-tick.C:
			look := t.measure(now)
			if err := look.print(out); err != nil {
				return err
			}
			if err := out.Flush(); err != nil {
				return err
			}
		}
	}
	return nil
}
