package farm

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/zyre"
)

// errAbandoned is the result of a command whose caller canceled the call.
var errAbandoned = errors.New("the command was stopped because the caller canceled the call")

// errCallTimeout is the result of a command whose call has passed its deadline.
var errCallTimeout = errors.New("the command was stopped because the call timed out")

// A Command is the program that "zyre serve" starts for each task.
type Command struct {
	Service    string
	Args       []string
	Supervisor *execute.Supervisor
	Node       *zyre.Node // identifies callers
	Stderr     io.Writer  // receives the standard error of plain calls, whose callers get only standard output
}

// Run runs the command for a task, and streams its output to the caller. If the command exits with
// a nonzero code, the error contains the last line of its standard error, without the values of --env.
func (c *Command) Run(ctx context.Context, t *Task, callerName string) error {
	lastLine := &execute.LastLine{W: c.Stderr}
	redacted := secrets.RedactEnv(t.Options.Env).Writer(lastLine)
	command := c.describe(t, callerName)
	command.Stderr = redacted
	if t.Stderr != nil {
		lastLine.W = io.Discard
		command.Stderr = execute.WriterFunc(func(text []byte) error {
			_, _ = t.Stderr.Write(text) // If the caller is gone, the command must not block while it exits.
			_, err := redacted.Write(text)
			return err
		})
	}
	err := c.Supervisor.Run(ctx, command)
	_ = redacted.Flush() // A LastLine never fails.
	// After a signal, the last line would be unrelated to the failure.
	failed, isFailed := errors.AsType[*execute.FailedError](err)
	hasExited := isFailed && failed.Signal == ""
	if hasExited && lastLine.String() != "" {
		if t.Stderr != nil {
			return fmt.Errorf("%w: %s", err, lastLine)
		}
		return errtext.New(lastLine.String(), err)
	}
	if errors.Is(err, context.Canceled) {
		return errAbandoned
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return errCallTimeout
	}
	return err
}

// describe returns the process for a task, except for its standard error.
func (c *Command) describe(t *Task, callerName string) *execute.Command {
	env := []string{"ZYRE_SERVICE=" + c.Service, "ZYRE_CALLER=" + t.Caller.String(), "ZYRE_CALLER_NAME=" + console.Escape(callerName)}
	command := &execute.Command{
		Args:   c.Args,
		Script: t.Options.script(t.Hook),
		Dir:    t.Dir,
		Env:    slices.Concat(t.Options.Env, env, lookup.PeerVariables(c.Node, t.CallerKey), t.Env),
		Stdin:  bytes.NewReader(t.Body),
		Stdout: t.Stdout,
		Adopt:  t.Adopt,
		OnExit: t.noteEnd,
		// The next job gets the same slot, and so the same ports.
		NoDaemons: t.Job != 0 || t.Hook == Teardown,
	}
	if t.Stderr != nil {
		command.Warn = func(text string) { fmt.Fprintf(t.Stderr, "zyre: %s\n", text) }
	}
	if t.Dir != "" {
		command.Unset = tree.GitVariables
	}
	return command
}
