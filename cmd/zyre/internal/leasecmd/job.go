package leasecmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"

	"github.com/zyremesh/go-zyre/internal/app/execute"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/lease"
)

// errNotBegun means that a signal has come between the beginning of a term and that of its job.
var errNotBegun = errors.New("the command has not begun")

// runJob runs the command in a term. When it returns, none of the command's processes is left.
func (h *holder) runJob(ctx context.Context, term *lease.Term) error {
	if ctx.Err() != nil {
		return errNotBegun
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

// passSignals sends the job the signal that ends ctx, and then os.Kill for the second one. If
// the terminal has closed, it stops the job.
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
	for slow := lifecycle.EchoesOver(ctx); ; {
		select {
		case <-slow:
			slow = nil
			h.cmd.PrintErrln("zyre: waiting for the command to end; another Ctrl-C or SIGTERM kills it")
		case <-h.again.Done():
			signals <- os.Kill
			return
		case <-running.Done():
			return
		}
	}
}
