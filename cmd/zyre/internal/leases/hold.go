package leases

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/execute"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// A holder is one run of "lease hold".
type holder struct {
	flags   cli.MeshFlags
	voters  []string
	wait    time.Duration
	cmd     *cobra.Command
	name    string
	command []string
	ran     bool // the command has been started in some term
}

func newHold() *cobra.Command {
	var h holder
	h.cmd = &cobra.Command{
		Use:   "hold NAME --voter ID... -- COMMAND...",
		Short: "Run a command while this node, and no other, holds the lease",
		Long: `Wait for the lease, and run COMMAND while this node holds it. If a majority of
the voters does not answer for 4 seconds, COMMAND gets SIGTERM, half a second
later SIGKILL, and is started again with the next term. Its environment has
ZYRE_LEASE_EPOCH, a number that grows with each term: have the storage refuse
writes with a lower one than the highest it has seen.

When COMMAND ends by itself, the lease is given back, and its exit code is that
of zyre. All nodes must name the same voters: three or five IDs, as "zyre lease
vote" prints them.

While it waits, zyre says why on standard error. If it gives up or is stopped
before COMMAND has run, the exit code is 1.`,
		Example: `  zyre lease hold backup --voter $A --voter $B --voter $C -- ./backup.sh`,
		Args: func(cmd *cobra.Command, args []string) error {
			if cmd.ArgsLenAtDash() != 1 {
				return cli.Usagef("want one NAME, --, and the command")
			}
			if err := checkName(args[0]); err != nil {
				return err
			}
			return execute.Check(args[1:])
		},
		RunE: func(_ *cobra.Command, args []string) error {
			h.name = args[0]
			h.command = args[1:]
			return h.run()
		},
	}
	fs := h.cmd.Flags()
	fs.StringArrayVar(&h.voters, "voter", nil, "`ID` of a node that votes; repeat it for each")
	cli.DurationVar(fs, &h.wait, "wait", 0, "give up after waiting this `time` for a term\n(default: never)")
	h.flags.Add(h.cmd)
	return h.cmd
}

// options checks the flags, and makes the options of the lease of them.
func (h *holder) options() (opts lease.Options, err error) {
	for _, v := range h.voters {
		id, err := zyre.ParseID(v)
		if err != nil {
			return opts, cli.Usagef("--voter %q: want an ID of 32 hex digits", v)
		}
		opts.Voters = append(opts.Voters, id)
	}
	if len(opts.Voters) == 0 {
		return opts, cli.Usagef("want the --voter of each node that votes: three or five IDs")
	}
	if h.wait < 0 {
		return opts, cli.Usagef("--wait %v: must not be negative", h.wait)
	}
	level := "info" // a user also wants to know who holds the lease
	if h.cmd.Flags().Changed("log-level") {
		level = h.flags.LogLevel
	}
	opts.Logger, err = cli.NewLogger(h.cmd.ErrOrStderr(), level)
	return opts, err
}

func (h *holder) run() error {
	opts, err := h.options()
	if err != nil {
		return err
	}
	h.flags.Discard = true
	return h.flags.WithServices(h.cmd, func(ctx context.Context, m *service.Mesh, out *cli.Printer) error {
		l, err := lease.Open(m, h.name, opts)
		if err != nil {
			return err
		}
		err = h.runInTerms(ctx, l, out)
		last, cancel := context.WithTimeout(context.Background(), cli.CloseTimeout)
		defer cancel()
		return errors.Join(err, l.Close(last))
	})
}

// runInTerms runs the command in each term, until the command ends or ctx does.
func (h *holder) runInTerms(ctx context.Context, l *lease.Lease, out *cli.Printer) error {
	for {
		waiting, cancel := cli.ForAtMost(ctx, h.wait)
		term, err := l.Hold(waiting)
		cancel()
		if err != nil {
			return h.endOfWait(ctx, err)
		}
		say(out, "HOLD", h.name, term.Epoch())
		code, err := runGuarded(ctx, term, h.cmd, h.command)
		lost := errors.Is(context.Cause(term.Context()), lease.ErrLost)
		// The guard ignores a request to stop, unless it has not started the command yet.
		tooEarly := code == killedBySignal && ctx.Err() != nil && !lost
		h.ran = h.ran || !tooEarly
		last, cancel := context.WithTimeout(context.Background(), cli.CloseTimeout)
		err = errors.Join(err, term.Close(last))
		cancel()
		switch {
		case err != nil:
			return err
		case ctx.Err() != nil:
			return h.endOfWait(ctx, ctx.Err())
		case !lost:
			say(out, "END", h.name, term.Epoch())
			if code != 0 {
				return &cli.ExitError{Code: code}
			}
			return nil
		}
		say(out, "LOST", h.name, term.Epoch())
	}
}

// endOfWait returns the result of a run that gets no further term, because of err.
func (h *holder) endOfWait(ctx context.Context, err error) error {
	switch {
	case ctx.Err() != nil && h.ran:
		return nil
	case ctx.Err() != nil:
		return fmt.Errorf("stopped before the command has run: %w", err)
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("no term within %v: %w", h.wait, err)
	}
	return err
}

func say(out *cli.Printer, what, name string, epoch uint64) {
	words := map[string]string{"HOLD": "this node holds", "END": "the command has ended: this node gives back", "LOST": "no majority answers: this node has lost"}
	out.Linef("%s %s %s, epoch %d", out.Clock(), words[what], name, epoch)
	out.Object(struct {
		Type  string `json:"type"`
		Lease string `json:"lease"`
		Epoch uint64 `json:"epoch"`
	}{what, name, epoch})
	_ = out.Flush() // reported at the end
}
