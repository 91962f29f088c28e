package calls

import (
	"bytes"
	"context"
	"errors"
	"io"
	"time"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/execute"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// handler runs a command for each call, and prints a line when it has ended.
type handler struct {
	commands *execute.Supervisor
	args     []string
	node     *zyre.Node
	out      *cli.Printer
	stderr   io.Writer
}

func (h *handler) answer(ctx context.Context, r *service.Request) ([]byte, error) {
	caller := cli.CallerName(h.node, r.Caller, r.CallerKey)
	began := time.Now()
	err := h.run(ctx, r, caller)
	took := time.Since(began)
	result := "done"
	if err != nil {
		result = "failed: " + cli.Escape(err.Error())
	}
	h.out.Linef("%s %s from %s: %s, %s", h.out.Clock(), r.Name, cli.NameWithID(caller, r.Caller), result, cli.FormatDuration(took))
	h.out.Object(served{"CALL", r.Name, r.Caller.String(), caller, err == nil, took.Milliseconds()})
	_ = h.out.Flush() // The error is reported when zyre ends. It is no failure of this call.
	return nil, err
}

// run sends the command's output to the caller as it is written.
func (h *handler) run(ctx context.Context, r *service.Request, caller string) error {
	stderr := &execute.LastLine{W: h.stderr}
	env := []string{"ZYRE_SERVICE=" + r.Name, "ZYRE_CALLER=" + r.Caller.String(), "ZYRE_CALLER_NAME=" + cli.Escape(caller)}
	err := h.commands.Run(ctx, &execute.Command{
		Args:   h.args,
		Env:    append(env, cli.PeerVariables(h.node, r.CallerKey)...),
		Stdin:  bytes.NewReader(r.Body),
		Stdout: execute.WriterFunc(func(piece []byte) error { return r.Send(ctx, piece) }),
		Stderr: stderr,
	})
	if failed, ok := errors.AsType[*execute.FailedError](err); ok && failed.Signal == "" && stderr.String() != "" {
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
}
