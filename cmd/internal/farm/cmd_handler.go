package farm

import (
	"context"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
)

// handler runs a command for each call, and prints a line when it has ended.
type handler struct {
	command *Command
	out     *console.Printer
}

func (h *handler) answer(ctx context.Context, t *Task) error {
	caller := lookup.CallerName(h.command.Node, t.Caller, t.CallerKey)
	began := time.Now()
	err := h.command.Run(ctx, t, caller)
	took := time.Since(began)
	what := h.command.Service
	if t.Job != 0 {
		what = fmt.Sprintf("%s, job %d", h.command.Service, t.Job)
	}
	if t.Hook != "" {
		what += ", " + string(t.Hook)
	}
	result := "done"
	if err != nil {
		result = "failed: " + console.Escape(err.Error())
	}
	h.out.Linef("%s %s from %s: %s, %s", h.out.Clock(), what, console.NameWithID(caller, t.Caller), result, console.FormatDuration(took))
	h.out.Object(served{
		Type: "CALL", Service: h.command.Service, Peer: t.Caller.String(), Name: caller, OK: err == nil,
		Millis: took.Milliseconds(), Job: t.Job, Setup: t.Hook == Setup, Teardown: t.Hook == Teardown,
	})
	_ = h.out.Flush() // A write error is reported when zyre exits, and must not fail this call.
	return err
}

// served is a call as --json prints it.
type served struct {
	Type     string `json:"type"`
	Service  string `json:"service"`
	Peer     string `json:"peer"`
	Name     string `json:"name"`
	OK       bool   `json:"ok"`
	Millis   int64  `json:"ms"`
	Job      int    `json:"job,omitempty"`
	Setup    bool   `json:"setup,omitempty"`
	Teardown bool   `json:"teardown,omitempty"`
}
