package farm

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/clock"
)

// exitTime is how long a command may take to exit after the SIGTERM of a machine that shuts down.
const exitTime = 2 * time.Second

// noteSIGTERM records that the worker's process has received that signal. Call it before Close.
func (w *Worker) noteSIGTERM() { w.terminatedAt.Store(new(time.Now())) }

// wasStoppedByShutdown reports whether the worker's shutdown ended a job, which is then in doubt
// rather than failed. A service manager signals the command and the worker in no particular order, so
// after a SIGTERM or SIGKILL this waits briefly to see whether the worker is signaled too.
func (w *Worker) wasStoppedByShutdown(err error) bool {
	if failed, ok := errors.AsType[*execute.FailedError](err); ok && failed.IsFromOutside() {
		return clock.Sleep(w.closing, lifecycle.SignalGap) != nil
	}
	return errors.Is(err, execute.ErrStopped)
}

// failedWithMachine reports whether a job has failed at about the time of the worker's SIGTERM. A test runner
// that catches its own SIGTERM exits as it does after a failed test. The caller must not hold a slot.
func (w *Worker) failedWithMachine(ctx context.Context, t *Task, err error) bool {
	failed, ok := errors.AsType[*execute.FailedError](err)
	if !ok {
		return false
	}
	// A caller that does not know settlingMark would leave the slot idle during the wait.
	maySettle := t.Line(settleHeader) == "1" && !slices.Contains(toolMissingCodes, failed.Code)
	if maySettle && t.Send(ctx, []byte{settlingMark}) == nil {
		_ = clock.Sleep(w.closing, lifecycle.SignalGap-time.Since(t.endedAt)) // terminatedAt decides either way
	}
	at := w.terminatedAt.Load()
	return at != nil && t.endedAt.Sub(*at) <= exitTime && at.Sub(t.endedAt) <= lifecycle.SignalGap
}
