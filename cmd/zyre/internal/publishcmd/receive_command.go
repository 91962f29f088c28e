package publishcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/execute"
	"github.com/zyremesh/go-zyre/internal/app/rollout"
	"github.com/zyremesh/go-zyre/service"
)

// checkReceiveArgs checks the arguments DIR [-- COMMAND...].
func checkReceiveArgs(cmd *cobra.Command, args []string) error {
	dash := cmd.ArgsLenAtDash()
	if dash < 1 { // "receive -- DIR" names a folder that begins with a dash
		return cli.Paths(1, 1, "DIR, or DIR -- COMMAND...")(cmd, args)
	}
	if err := cli.Paths(1, 1, "one DIR before --")(cmd, args[:dash]); err != nil {
		return err
	}
	return execute.Check(args[dash:])
}

// prepareCommand takes the arguments after DIR, and returns the node's part in roll-outs.
func (r *receiveOptions) prepareCommand(cmd *cobra.Command, args []string, asJSON bool) (part string, err error) {
	if len(args) == 0 {
		if cmd.Flags().Changed("drain") {
			return "", console.Usagef("--drain needs a command after --")
		}
		return rollout.Stores, nil
	}
	r.command = &rollout.Command{Args: args, Stdout: cmd.OutOrStdout(), Stderr: cmd.ErrOrStderr()}
	if asJSON {
		r.command.Stdout = r.command.Stderr
	}
	r.command.Inbox, err = filepath.Abs(r.dir)
	return rollout.Runs, cmp.Or(err, r.drain.Prepare(cmd.Context(), cmd.ErrOrStderr()))
}

// withResults answers publishers and runs the command while files are received.
func (r *receiveOptions) withResults(ctx context.Context, m *service.Mesh, c *content.Content, log *slog.Logger,
	events <-chan content.Event, out *transferPrinter,
) error {
	if r.command != nil {
		r.command.Supervisor = execute.NewSupervisor()
		defer r.command.Supervisor.Close()
	}
	results, err := rollout.NewReceiver(m, c, r.command, cmp.Or(log, slog.New(slog.DiscardHandler)))
	if err != nil {
		return fmt.Errorf("inbox: %w", err)
	}
	out.Linef("%s %-9s %s receives in %s", out.Clock(), "READY", console.NameWithID(m.Node().Name(), m.Node().ID()), r.dir)
	err = out.Flush()
	running, stop := context.WithCancel(ctx)
	outcomes := make(chan rollout.Outcome, 1)
	r.results = results
	r.outcomes = outcomes
	left := r.count - r.seen // never reaches 0 without --count
	go results.Run(running, func(o rollout.Outcome) bool {
		outcomes <- o
		left--
		return left != 0
	})
	if err == nil {
		err = r.run(ctx, events, out)
	}
	stop()
	if r.command == nil {
		return errors.Join(err, results.Close(context.Background()))
	}
	finished := make(chan error, 1)
	go func() { finished <- r.drain.Finish(r.command.Supervisor, results.Close) }()
	for {
		select {
		case o := <-outcomes:
			err = cmp.Or(err, r.outcome(o, out))
		case drainErr := <-finished:
			if len(outcomes) > 0 {
				err = cmp.Or(err, r.outcome(<-outcomes, out))
			}
			return errors.Join(err, drainErr)
		}
	}
}

// jsonOutcome is the end of a command as --json prints it.
type jsonOutcome struct {
	Type   string `json:"type"`
	Group  string `json:"group,omitempty"`
	File   string `json:"file"`
	SHA256 string `json:"sha256"`
	OK     bool   `json:"ok"`
	Exit   int    `json:"exit,omitempty"`
	Reason string `json:"reason,omitempty"`
}

// outcome counts and prints the end of a command.
func (r *receiveOptions) outcome(o rollout.Outcome, out *transferPrinter) error {
	r.seen++
	if o.Reason != "" {
		r.failures++
	}
	r.asker.hide()
	defer r.asker.show()
	out.clear()
	out.Object(jsonOutcome{"COMMAND", o.File.Group, o.File.Name, o.File.SHA256, o.Reason == "", o.Exit, o.Reason})
	out.Linef("%s %-9s %s: %s", out.Clock(), "COMMAND", console.Escape(o.File.Name), console.Escape(cmp.Or(o.Reason, "ok")))
	return out.Flush()
}

// failure returns an error if the command has failed for one of the files of --count.
func (r *receiveOptions) failure() error {
	if r.count == 0 || r.failures == 0 {
		return nil
	}
	return fmt.Errorf("the command has failed for %s", console.Count(r.failures, "file"))
}
