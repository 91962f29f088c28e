package farm

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/internal/naming"
	"github.com/zyremesh/go-zyre/service"
)

// stuckTimeout is how long a caller may leave its response unread while others need its slot. Package service has the same.
const stuckTimeout = 30 * time.Second

var errCallerStuck = service.Fail(codeTimeout, "the caller has stopped reading the answer, and other callers are waiting")

// answerCall runs a plain call that package service has admitted.
func (w *Worker) answerCall(ctx context.Context, r *service.Request) ([]byte, error) {
	return nil, w.runCall(ctx, r, func(chunk []byte) error { return r.Send(ctx, chunk) }, func() {})
}

// answerEndpoint runs a call to a name with an endpoint. Jobs arrive there too, because the roster may allow no other
// endpoint. Package service would count the settling ones as running, so this applies its limits instead.
func (w *Worker) answerEndpoint(ctx context.Context, r *service.Request) ([]byte, error) {
	release, ok := w.admissions.admit(r.Caller, max(w.cfg.Slots/callerShares, 1), w.cfg.Slots)
	if !ok {
		if len(w.slots) == w.cfg.Slots {
			select {
			case w.rejected <- r.Caller:
			default:
			}
		}
		return nil, service.ErrBusy
	}
	defer release()
	return nil, w.runCall(ctx, r, func(chunk []byte) error { return w.sendUnlessStuck(ctx, r, chunk) }, release)
}

// sendUnlessStuck sends a chunk, but gives up if another caller is rejected after stuckTimeout.
func (w *Worker) sendUnlessStuck(ctx context.Context, r *service.Request, chunk []byte) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer time.AfterFunc(stuckTimeout, func() {
		for ctx.Err() == nil {
			select {
			case other := <-w.rejected:
				if other != r.Caller {
					cancel(errCallerStuck)
				}
			case <-ctx.Done():
			}
		}
	}).Stop()
	if err := r.Send(ctx, chunk); err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	return nil
}

// runCall runs the command for a plain call. release ends its admission.
func (w *Worker) runCall(ctx context.Context, r *service.Request, stdout execute.WriterFunc, release func()) error {
	t := &Task{Request: r, Stdout: stdout, size: len(r.Body)}
	if !w.beginTask(ctx, t) { // Plain calls are limited before this, so only jobs can cause a wait.
		return service.ErrBusy
	}
	began := time.Now()
	err := w.cfg.Run(ctx, t)
	t.noteEnd()
	<-w.slots
	if !w.settle(ctx, t, exitInfo{Exit: noExit, Millis: time.Since(began).Milliseconds()}, err, release) {
		return err
	}
	// A caller of 0.9.0 lets a job wait for another worker only after this error, but then discards its output.
	hasExited := !execute.WasKilled(err) && !errors.Is(err, execute.ErrStopped)
	if isJob := r.Line(jobHeader) != ""; isJob && hasExited {
		return errWorkerStopped
	}
	return naming.Interrupted(cmp.Or(err, errSignaled)) // An idempotent call then moves to another worker.
}
