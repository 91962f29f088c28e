package leasecmd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/execute"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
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
	jobs    *execute.Supervisor
	again   context.Context // ends with the second signal
	ran     bool            // the command has been started in some term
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

COMMAND has zyre's standard input, output and terminal. When it ends, all that
it has started is stopped, the lease is given back, and its exit code is that of
zyre. Ctrl-C or SIGTERM is passed on to it; a second signal kills it.

All nodes must name the same voters: three or five IDs, as "zyre lease vote"
prints them.

While it waits, zyre says why on standard error. If it gives up or is stopped
before COMMAND has run, the exit code is 1. So it is if no rule of the roster
lets this member hold the lease, which also stops a running COMMAND.`,
		Example: `  zyre lease hold backup --voter $A --voter $B --voter $C -- ./backup.sh`,
		Args: func(cmd *cobra.Command, args []string) error {
			if cmd.ArgsLenAtDash() != 1 {
				return console.Usagef("want one NAME, --, and the command")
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
			return opts, console.Usagef("--voter %q: want an ID of 32 hex digits", v)
		}
		opts.Voters = append(opts.Voters, id)
	}
	if len(opts.Voters) == 0 {
		return opts, console.Usagef("want the --voter of each node that votes: three or five IDs")
	}
	if h.wait < 0 {
		return opts, console.Usagef("--wait %v: must not be negative", h.wait)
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
	lifecycle.CatchUrgentSignals(h.cmd.Context())
	h.again = lifecycle.SecondSignal(h.cmd.Context())
	h.jobs = execute.NewSupervisor()
	defer h.jobs.Close()
	h.flags.Discard = true
	return h.flags.WithServices(h.cmd, func(ctx context.Context, m *service.Mesh, out *console.Printer) error {
		l, err := lease.Open(m, h.name, opts)
		if err != nil {
			return err
		}
		err = h.runInTerms(ctx, l, out)
		return errors.Join(err, lifecycle.CloseInTime(l))
	})
}

// runInTerms runs the command in each term, until the command ends or ctx does.
func (h *holder) runInTerms(ctx context.Context, l *lease.Lease, out *console.Printer) error {
	for {
		waiting, cancel := lifecycle.ForAtMost(ctx, h.wait)
		term, err := l.Hold(waiting)
		cancel()
		if err != nil {
			return h.endOfWait(ctx, err)
		}
		h.say(out, "HOLD", term)
		err = h.runJob(ctx, term)
		closeErr := lifecycle.CloseInTime(term)
		lost := errors.Is(err, lease.ErrLost) || errors.Is(err, execute.ErrOverdue)
		failed, hasFailed := errors.AsType[*execute.FailedError](err)
		switch {
		case closeErr != nil:
			return errors.Join(err, closeErr)
		case errors.Is(err, errNotBegun):
			return h.endOfWait(ctx, ctx.Err())
		case errors.Is(err, access.ErrDenied):
			h.say(out, "LOST", term)
			return fmt.Errorf("the command was stopped: %w", err)
		case lost && ctx.Err() != nil:
			return fmt.Errorf("the command was stopped: %w", lease.ErrLost)
		case lost:
			h.say(out, "LOST", term)
			continue
		case err != nil && !hasFailed:
			return err
		case ctx.Err() == nil:
			h.say(out, "END", term)
		}
		if hasFailed {
			return &cli.ExitError{Code: failed.Code}
		}
		return nil
	}
}

// endOfWait returns the result of a run that gets no further term, because of err.
func (h *holder) endOfWait(ctx context.Context, err error) error {
	switch {
	case ctx.Err() != nil && h.ran:
		return fmt.Errorf("stopped before the command has run to its end: %w", err)
	case ctx.Err() != nil:
		return fmt.Errorf("stopped before the command has run: %w", err)
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("no term within %v: %w", h.wait, err)
	}
	return err
}

// sayings are the lines for people, by the type of their JSON objects.
var sayings = map[string]string{
	"HOLD": "this node holds",
	"END":  "the command has ended: this node gives back",
	"LOST": "no majority has renewed it in time: this node has lost",
}

// say tells what has happened to a term. Without --json, standard output is the command's alone.
func (h *holder) say(out *console.Printer, what string, term *lease.Term) {
	saying := sayings[what]
	if what == "LOST" && errors.Is(context.Cause(term.Context()), access.ErrDenied) {
		saying = "the rules of the roster have changed: this node has lost"
	}
	if !out.JSON {
		h.cmd.PrintErrf("%s %s %s, epoch %d\n", out.Clock(), saying, h.name, term.Epoch())
	}
	out.Object(struct {
		Type  string `json:"type"`
		Lease string `json:"lease"`
		Epoch uint64 `json:"epoch"`
	}{what, h.name, term.Epoch()})
	_ = out.Flush() // reported at the end
}
