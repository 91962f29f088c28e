package farm

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/execute"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/zyre"
)

// errAbandoned is the result of a command whose caller canceled the call.
var errAbandoned = errors.New("the command was stopped because the caller canceled the call")

// A Command is the program that "zyre serve" starts for each task.
type Command struct {
	Service    string
	Args       []string
	Supervisor *execute.Supervisor
	Node       *zyre.Node // identifies callers
	Stderr     io.Writer  // receives the standard error of plain calls, whose callers get only standard output
}

// Run runs the command for a task, and streams its output to the caller. If the command exits with
// a nonzero code, the error contains the last line of its standard error.
func (c *Command) Run(ctx context.Context, t *Task, callerName string) error {
	stderr := &execute.LastLine{W: c.Stderr}
	if t.Stderr != nil {
		stderr.W = t.Stderr
	}
	env := []string{"ZYRE_SERVICE=" + c.Service, "ZYRE_CALLER=" + t.Caller.String(), "ZYRE_CALLER_NAME=" + console.Escape(callerName)}
	err := c.Supervisor.Run(ctx, &execute.Command{
		Args:   c.Args,
		Dir:    t.Dir,
		Env:    slices.Concat(env, lookup.PeerVariables(c.Node, t.CallerKey), t.Env),
		Stdin:  bytes.NewReader(t.Body),
		Stdout: t.Stdout,
		Stderr: stderr,
	})
	// After a signal, the last line would be unrelated to the failure.
	failed, isFailed := errors.AsType[*execute.FailedError](err)
	hasExited := isFailed && failed.Signal == ""
	if hasExited && stderr.String() != "" {
		if t.Job != 0 {
			return fmt.Errorf("%w: %s", err, stderr)
		}
		return errors.New(stderr.String())
	}
	if errors.Is(err, context.Canceled) {
		return errAbandoned
	}
	return err
}
