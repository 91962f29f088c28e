package leasecmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// A holder is one run of "lease hold".
type holder struct {
	flags        cli.MeshFlags
	voters       []string
	wait         time.Duration
	cmd          *cobra.Command
	name         string
	command      []string
	jobs         *execute.Supervisor
	secondSignal context.Context // canceled by the second signal
	ran          bool            // the command has been started at least once
}

func newHold() *cobra.Command {
	h := holder{flags: cli.MeshFlags{IsClient: true}}
	h.cmd = &cobra.Command{
		Use:   "hold NAME --voter ID... -- COMMAND...",
		Short: "Run a command only while this node holds the lease",
		Long: `Wait to acquire the lease NAME (a distributed lock), and run COMMAND while this
node holds it. All nodes must list the same three or five voters, using the IDs
that "zyre lease vote" prints. While zyre is waiting, it prints the reason to
standard error.

If this node cannot reach a quorum (a majority) of the voters for 4 seconds,
COMMAND receives SIGTERM, then SIGKILL half a second later. It is restarted when
the lease is reacquired. ZYRE_LEASE_EPOCH in its environment is a fencing token
that increases each time the lease is acquired. Make your storage reject writes
with a lower epoch than the highest it has seen.

COMMAND inherits standard input, standard output and the terminal. When COMMAND
exits, zyre stops any processes that COMMAND started, releases the lease and
exits with COMMAND's exit code. Ctrl-C and SIGTERM are forwarded to COMMAND; a
second signal kills it.

The exit code is 1 if zyre times out or is stopped before COMMAND has run. It is
also 1 if the roster does not allow this member to hold the lease; in that case
a running COMMAND is stopped.`,
		Example: `  # $A, $B and $C are the IDs that the three voters printed.
  zyre lease hold backup --voter $A --voter $B --voter $C -- ./backup.sh`,
		Args: func(cmd *cobra.Command, args []string) error {
			if cmd.ArgsLenAtDash() != 1 {
				return console.Usagef("expected one NAME, then --, then the command")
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
	cli.NamesVar(fs, &h.voters, "voter", "", "`ID` of a voter; repeat for each voter")
	cli.DurationVar(fs, &h.wait, "wait", 0, "give up if the lease is not acquired within this `time` (default: never)")
	h.flags.Add(h.cmd)
	return h.cmd
}

// options validates the flags and converts them to lease options.
func (h *holder) options() (opts lease.Options, err error) {
	for _, v := range h.voters {
		id, err := zyre.ParseID(v)
		if err != nil {
			return opts, console.Usagef("--voter %q: expected an ID of 32 hex digits", v)
		}
		opts.Voters = append(opts.Voters, id)
	}
	if len(opts.Voters) == 0 {
		return opts, console.Usagef("--voter is required: pass three or five voter IDs")
	}
	level := slog.LevelInfo // so that the user sees who holds the lease
	if h.cmd.Flags().Changed("log-level") {
		level = h.flags.LogLevel
	}
	opts.Logger = cli.NewLogger(h.cmd.ErrOrStderr(), level)
	return opts, nil
}

func (h *holder) run() error {
	opts, err := h.options()
	if err != nil {
		return err
	}
	lifecycle.PrintsDiagnostics(h.cmd.Context())
	lifecycle.CatchUrgentSignals(h.cmd.Context())
	h.secondSignal = lifecycle.SecondSignal(h.cmd.Context())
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

// runInTerms restarts the command in each term, until it exits or ctx is done.
func (h *holder) runInTerms(ctx context.Context, l *lease.Lease, out *console.Printer) error {
	for {
		waiting, cancel := lifecycle.WithOptionalTimeout(ctx, h.wait)
		term, err := l.Hold(waiting)
		cancel()
		if err != nil {
			return h.endOfWait(ctx, err)
		}
		h.reportTerm(out, "HOLD", term)
		err = h.runJob(ctx, term)
		closeErr := lifecycle.CloseInTime(term)
		lost := errors.Is(err, lease.ErrLost) || errors.Is(err, execute.ErrOverdue)
		failed, hasFailed := errors.AsType[*execute.FailedError](err)
		switch {
		case closeErr != nil:
			return errors.Join(err, closeErr)
		case errors.Is(err, errNotStarted):
			return h.endOfWait(ctx, ctx.Err())
		case errors.Is(err, access.ErrDenied):
			h.reportTerm(out, "LOST", term)
			return fmt.Errorf("the command was stopped: %w", err)
		case lost && ctx.Err() != nil:
			return fmt.Errorf("the command was stopped: %w", lease.ErrLost)
		case lost:
			h.reportTerm(out, "LOST", term)
			continue
		case err != nil && !hasFailed:
			return err
		case ctx.Err() == nil:
			h.reportTerm(out, "END", term)
		}
		if hasFailed {
			return &cli.ExitError{Code: failed.Code}
		}
		return nil
	}
}

// endOfWait adds context to err, the error that ended the wait for the next term.
func (h *holder) endOfWait(ctx context.Context, err error) error {
	switch {
	case ctx.Err() != nil && h.ran:
		return fmt.Errorf("stopped before the command finished: %w", err)
	case ctx.Err() != nil:
		return fmt.Errorf("stopped before the command started: %w", err)
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("lease not acquired within %v: %w", h.wait, err)
	}
	return err
}

// termMessages maps the types of --json output to their human-readable messages.
var termMessages = map[string]string{
	"HOLD": "this node holds",
	"END":  "the command has exited: this node is releasing",
	"LOST": "a quorum did not renew the lease in time: this node has lost",
}

// reportTerm prints a change in the state of a term. Without --json it writes to standard error,
// which leaves standard output to the command.
func (h *holder) reportTerm(out *console.Printer, what string, term *lease.Term) {
	message := termMessages[what]
	if what == "LOST" && errors.Is(context.Cause(term.Context()), access.ErrDenied) {
		message = "the roster's rules have changed: this node has lost"
	}
	if !out.JSON {
		h.cmd.PrintErrf("%s %s %s, epoch %d\n", out.Clock(), message, h.name, term.Epoch())
	}
	out.Object(struct {
		Type  string `json:"type"`
		Lease string `json:"lease"`
		Epoch uint64 `json:"epoch"`
	}{what, h.name, term.Epoch()})
	_ = out.Flush() // Diagnostics do not fail.
}
