package callcmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/execute"
	"github.com/zyremesh/go-zyre/internal/app/farm"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/zyre"
)

// handler runs a command for each call, and prints a line when it has ended.
type handler struct {
	service  string
	commands *execute.Supervisor
	args     []string
	node     *zyre.Node
	out      *console.Printer
	stderr   io.Writer
}

func (h *handler) answer(ctx context.Context, t *farm.Task) error {
	caller := lookup.CallerName(h.node, t.Caller, t.CallerKey)
	began := time.Now()
	err := h.run(ctx, t, caller)
	took := time.Since(began)
	what := h.service
	if t.Job != 0 {
		what = fmt.Sprintf("%s, job %d", h.service, t.Job)
	}
	result := "done"
	if err != nil {
		result = "failed: " + console.Escape(err.Error())
	}
	h.out.Linef("%s %s from %s: %s, %s", h.out.Clock(), what, console.NameWithID(caller, t.Caller), result, console.FormatDuration(took))
	h.out.Object(served{"CALL", h.service, t.Caller.String(), caller, err == nil, took.Milliseconds(), t.Job})
	_ = h.out.Flush() // The error is reported when zyre ends. It is no failure of this call.
	return err
}

// run sends the command's output to the caller as it is written.
func (h *handler) run(ctx context.Context, t *farm.Task, caller string) error {
	stderr := &execute.LastLine{W: h.stderr}
	if t.Stderr != nil {
		stderr.W = t.Stderr
	}
	env := []string{"ZYRE_SERVICE=" + h.service, "ZYRE_CALLER=" + t.Caller.String(), "ZYRE_CALLER_NAME=" + console.Escape(caller)}
	err := h.commands.Run(ctx, &execute.Command{
		Args:   h.args,
		Dir:    t.Dir,
		Env:    slices.Concat(env, lookup.PeerVariables(h.node, t.CallerKey), t.Env),
		Stdin:  bytes.NewReader(t.Body),
		Stdout: t.Stdout,
		Stderr: stderr,
	})
	if failed, ok := errors.AsType[*execute.FailedError](err); ok && failed.Signal == "" && stderr.String() != "" {
		if t.Job != 0 {
			return fmt.Errorf("%w: %s", err, stderr)
		}
		return errors.New(stderr.String())
	}
	if errors.Is(err, context.Canceled) {
		return errNobodyWaits
	}
	return err
}

var errNobodyWaits = errors.New("the command was stopped, because the caller has given up")

// served is a call as --json prints it.
type served struct {
	Type    string `json:"type"`
	Service string `json:"service"`
	Peer    string `json:"peer"`
	Name    string `json:"name"`
	OK      bool   `json:"ok"`
	Millis  int64  `json:"ms"`
	Job     int    `json:"job,omitempty"`
}
