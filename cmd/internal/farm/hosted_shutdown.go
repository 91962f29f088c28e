package farm

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/clock"
	"github.com/zyremesh/go-zyre/service"
)

// exitTime is how long a command may take to exit after the SIGTERM of a machine that shuts down.
const exitTime = 2 * time.Second

// errWorkerStopped leaves a job in doubt.
var errWorkerStopped = service.Fail(codeStopped, "the worker was stopped")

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

// beginSettling tells the caller of a failed job that its verdict follows later, and reports whether it did. A caller
// that does not know settlingMark would leave the slot idle meanwhile.
func (t *Task) beginSettling(ctx context.Context, end exitInfo, err error) bool {
	failed, ok := errors.AsType[*execute.FailedError](err)
	if !ok || t.Line(settleHeader) != "1" || slices.Contains(toolMissingCodes, failed.Code) {
		return false
	}
	end.Error = err.Error()
	chunk := end.chunk()
	chunk[0] = settlingMark
	return t.Send(ctx, chunk) == nil
}

// awaitSIGTERM waits for as long as the worker's SIGTERM could still explain the failure of t.
func (w *Worker) awaitSIGTERM(t *Task) {
	_ = clock.Sleep(w.closing, lifecycle.SignalGap-time.Since(t.endedAt)) // terminatedAt decides either way
}

// failedWithMachine reports whether a job has failed at about the time of the worker's SIGTERM. A test runner
// that catches its own SIGTERM exits as it does after a failed test.
func (w *Worker) failedWithMachine(t *Task, err error) bool {
	at := w.terminatedAt.Load()
	if at == nil || !errors.As(err, new(*execute.FailedError)) {
		return false
	}
	return t.endedAt.Sub(*at) <= exitTime && at.Sub(t.endedAt) <= lifecycle.SignalGap
}
