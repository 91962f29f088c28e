package letterscmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/execute"
	"github.com/zyremesh/go-zyre/internal/app/postbox"
	"github.com/zyremesh/go-zyre/internal/disk/boxfile"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
)

// inbox has the flags of the command "inbox".
type inbox struct {
	flags   cli.MeshFlags
	drain   execute.Drain
	box     string
	service string
	tries   int
}

// NewInbox returns the command "inbox".
func NewInbox() *cobra.Command {
	in := &inbox{flags: cli.MeshFlags{Discard: true}}
	cmd := &cobra.Command{
		Use:   "inbox [-- COMMAND...]",
		Short: "Receive letters, and send waiting ones",
		Long: `Receive the letters for this node, and send those that wait in its box. Without
a COMMAND, each letter is printed. Otherwise, COMMAND gets the letters on
standard input, one after the other, and prints the answer. Exit code 0
acknowledges the letter. After another exit code, both sides log the failure,
and the letter is sent again. ZYRE_PEER and ZYRE_PEER_NAME are the sender, and
ZYRE_KEY is the key of the letter, which stays the same if it is repeated.
ZYRE_PEER_KEY, ZYRE_PEER_MEMBER and ZYRE_PEER_ROLES contain the sender's
authenticated identity.

A command that prints more than 64 KiB is stopped, and its letter is refused.
At Ctrl-C or SIGTERM, zyre waits for the running command. A second signal stops
that, and its letter comes again.`,
		Example: `  zyre inbox
  zyre inbox --service print --tries 3 -- lp`,
		Args: func(cmd *cobra.Command, args []string) error {
			if cmd.ArgsLenAtDash() > 0 || cmd.ArgsLenAtDash() < 0 && len(args) > 0 {
				return console.Usagef("want the command after --")
			}
			if len(args) == 0 {
				return nil
			}
			return execute.Check(args)
		},
		RunE: in.run,
	}
	addBox(cmd, &in.box)
	cmd.Flags().StringVar(&in.service, "service", "inbox", "receive letters for this `name`")
	cmd.Flags().IntVar(&in.tries, "tries", 0, "refuse a letter after this `number` of failures of\nCOMMAND (default: never)")
	cli.DrainVar(cmd.Flags(), &in.drain.Limit)
	in.flags.Add(cmd)
	return cmd
}

func (in *inbox) run(cmd *cobra.Command, args []string) error {
	if err := boxfile.CheckService(in.service); err != nil {
		return &console.UsageError{Err: err}
	}
	if in.tries < 0 {
		return console.Usagef("--tries %d: want 1 or more, or 0 for no limit", in.tries)
	}
	if err := in.drain.Prepare(cmd.Context(), cmd.ErrOrStderr()); err != nil {
		return err
	}
	path, err := postbox.Path(in.box)
	if err != nil {
		return err
	}
	turn, err := postbox.AwaitTurn(cmd.Context(), path, cmd.ErrOrStderr())
	if err != nil {
		return err
	}
	defer turn.Close()
	commands := execute.NewSupervisor()
	defer commands.Close()
	return withBox(cmd, &in.flags, path, func(ctx context.Context, b *letters.Box, m *service.Mesh, out *console.Printer) error {
		_ = turn.Close() // Posts see from this that the box stays open.
		if err := in.flags.AwaitServeRule(ctx, cmd, m.Node(), in.service); err != nil {
			return err
		}
		if len(args) > 0 {
			cli.WarnOpenCommand(cmd, m.Node(), args[0])
		}
		r := &reader{node: m.Node(), service: in.service, out: out, stderr: cmd.ErrOrStderr(), commands: commands, args: args, open: ctx}
		r.failures.Limit = in.tries
		if err := b.Receive(in.service, r.take); err != nil {
			return err
		}
		out.Linef("%s takes letters for %s", console.NameWithID(m.Node().Name(), m.Node().ID()), in.service)
		if err := out.Flush(); err != nil {
			return err
		}
		<-ctx.Done()
		if len(args) == 0 {
			return nil
		}
		return in.drain.Finish(commands, b.Close)
	})
}
