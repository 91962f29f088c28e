package letterscmd

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
)

// inbox holds the flags of the command "inbox".
type inbox struct {
	flags   cli.MeshFlags
	drain   execute.Drain
	box     string
	service string
	tries   int
	lanes   int
}

// NewInbox returns the command "inbox".
func NewInbox() *cobra.Command {
	in := &inbox{flags: cli.MeshFlags{Discard: true}}
	cmd := &cobra.Command{
		Use:   "inbox [-- COMMAND...]",
		Short: "Receive letters and send the pending ones",
		Long: `Receive letters: the store-and-forward messages that "zyre post" sends. While it
runs, this command also sends any outgoing letters that are waiting in this
node's box, the file that stores them. Without COMMAND, each incoming letter is
printed.

COMMAND runs once per letter, one letter at a time. It reads the letter from
standard input, and its output is the response. Exit code 0 acknowledges the
letter. After any other exit code, both sides log the failure and the letter is
retried. If the command prints more than 64 KiB, it is stopped and the letter is
rejected.

In the environment of COMMAND, ZYRE_PEER and ZYRE_PEER_NAME contain the sender's
ID and name, which are not verified. In a secure mesh, ZYRE_PEER_KEY,
ZYRE_PEER_MEMBER and ZYRE_PEER_ROLES contain its authenticated key, member name
and roles. ZYRE_KEY identifies the letter and is the same in every retry, so you
can use it to detect duplicates.

On Ctrl-C or SIGTERM, zyre waits for the running command to finish. A second
signal stops the command, and its letter is delivered again later. The same
happens if a shutdown sends SIGTERM to all processes, whatever the exit code.`,
		Example: `  zyre inbox
  zyre inbox --service print --tries 3 -- lp`,
		Args: func(cmd *cobra.Command, args []string) error {
			lacksDash := cmd.ArgsLenAtDash() < 0 && len(args) > 0
			if cmd.ArgsLenAtDash() > 0 || lacksDash {
				return console.Usagef("the command must follow --")
			}
			if len(args) == 0 {
				return nil
			}
			return execute.Check(args)
		},
		RunE: in.run,
	}
	addBox(cmd, &in.box)
	cmd.Flags().StringVar(&in.service, "service", "inbox", "receive letters for the service with this `name`")
	cli.IntVar(cmd.Flags(), &in.tries, "tries", 0, "reject a letter after COMMAND has failed this `number` of times (default: no limit)")
	cli.IntVar(cmd.Flags(), &in.lanes, "lanes", 0, "keep this `number` of receipts to detect duplicates; each \"zyre post\" adds one (default: 1,000,000)")
	cli.DrainVar(cmd.Flags(), &in.drain.Limit)
	in.flags.Add(cmd)
	return cmd
}

func (in *inbox) run(cmd *cobra.Command, args []string) error {
	if err := boxfile.CheckService(in.service); err != nil {
		return &console.UsageError{Err: err}
	}
	in.drain.Prepare(cmd.Context(), cmd.ErrOrStderr())
	if len(args) > 0 {
		lifecycle.PrintsDiagnostics(cmd.Context())
	}
	path, err := BoxPath(in.box)
	if err != nil {
		return err
	}
	turn, err := AwaitTurn(cmd.Context(), path, cmd.ErrOrStderr())
	if errors.Is(err, ErrPosting) {
		return nil // It was stopped while it was waiting.
	}
	if err != nil {
		return err
	}
	defer turn.Close()
	commands := execute.NewSupervisor()
	defer commands.Close()
	opts := letters.Options{Lanes: in.lanes}
	return withBox(cmd, &in.flags, path, opts, func(ctx context.Context, b *letters.Box, m *service.Mesh, out *console.Printer) error {
		_ = turn.Close() // Releasing the lock signals to "zyre post" that a long-running program has the box open.
		if err := in.flags.AwaitServeRule(ctx, cmd, m.Node(), in.service); err != nil {
			return err
		}
		if len(args) > 0 {
			in.flags.WarnOpenCommand(cmd, args[0])
		}
		r := &reader{node: m.Node(), service: in.service, out: out, stderr: cmd.ErrOrStderr(), commands: commands, args: args, open: ctx}
		r.failures.Limit = in.tries
		if err := b.Receive(in.service, r.handle); err != nil {
			return err
		}
		out.Linef("%s receives letters for %s", console.NameWithID(m.Node().Name(), m.Node().ID()), in.service)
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
