package leasecmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/lease"
)

// errNotStarted means that a signal arrived after a term began but before its job started.
var errNotStarted = errors.New("the command was not started")

// runJob runs the command for one term. When it returns, all of the command's processes have
// exited.
func (h *holder) runJob(ctx context.Context, term *lease.Term) error {
	if ctx.Err() != nil {
		return errNotStarted
	}
	h.ran = true
	running, done := context.WithCancel(context.Background())
	signals := make(chan os.Signal, 2)
	var passing sync.WaitGroup
	passing.Go(func() { h.passSignals(ctx, running, signals) })
	defer passing.Wait()
	defer done()
	return h.jobs.Run(term.Context(), &execute.Command{
		Args:    h.command,
		Env:     []string{fmt.Sprintf("ZYRE_LEASE_EPOCH=%d", term.Epoch())},
		Stdin:   h.cmd.InOrStdin(),
		Stdout:  h.cmd.OutOrStdout(),
		Stderr:  h.cmd.ErrOrStderr(),
		Until:   term.Until,
		Signals: signals,
	})
}

// passSignals forwards the signal that canceled ctx to the job, and sends os.Kill on a second
// signal. If the terminal was closed, it stops the job.
func (h *holder) passSignals(ctx, running context.Context, signals chan<- os.Signal) {
	select {
	case <-ctx.Done():
	case <-running.Done():
		return
	}
	first := lifecycle.FirstSignal(ctx)
	if lifecycle.IsUrgent(first) {
		h.jobs.Stop()
		return
	}
	signals <- first
	for slow := lifecycle.SignalGapOver(ctx); ; {
		select {
		case <-slow:
			slow = nil
			h.cmd.PrintErrln("zyre: waiting for the command to exit; another Ctrl-C or SIGTERM kills it")
		case <-h.secondSignal.Done():
			signals <- os.Kill
			return
		case <-running.Done():
			return
		}
	}
}
