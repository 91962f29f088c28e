package farm

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/service"
)

// errNoSlot is ErrBusy, and lets package service take the slot of a caller that has stopped reading.
var errNoSlot = errtext.New(service.ErrBusy.Error(), service.ErrBusy, naming.ErrNoSlot)

// answerCall runs a plain call that package service has admitted.
func (w *Worker) answerCall(ctx context.Context, r *service.Request) ([]byte, error) {
	return nil, w.runCall(ctx, r, func() {})
}

// answerEndpoint runs a call to a name with an endpoint. Jobs arrive there too, because the roster may allow no other
// endpoint. Package service would count the settling ones as running, so this applies its limits instead.
func (w *Worker) answerEndpoint(ctx context.Context, r *service.Request) ([]byte, error) {
	release, ok := w.admissions.admit(r.Caller, max(w.cfg.Slots/callerShares, 1), w.cfg.Slots)
	if !ok {
		if len(w.slots) == w.cfg.Slots {
			return nil, errNoSlot
		}
		return nil, service.ErrBusy
	}
	defer release()
	return nil, w.runCall(ctx, r, release)
}

// runCall runs the command for a plain call. release ends its admission.
func (w *Worker) runCall(ctx context.Context, r *service.Request, release func()) error {
	stdout := execute.WriterFunc(func(chunk []byte) error { return r.Send(ctx, chunk) })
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
	// The command's own result would not explain why its job is in doubt.
	hasExited := !execute.WasKilled(err) && !errors.Is(err, execute.ErrStopped)
	if isJob := r.Line(jobHeader) != ""; isJob && hasExited {
		return errWorkerStopped
	}
	return naming.Interrupted(cmp.Or(err, errSignaled)) // An idempotent call then moves to another worker.
}
