package farm

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/service"
)

// answerJob runs a job or the setup command of a run, and streams its output and files to the caller.
func (w *Worker) answerJob(ctx context.Context, r *service.Request) ([]byte, error) {
	share := w.cfg.Slots + spareCalls
	release, ok := w.admissions.admit(r.Caller, share, callerShares*share)
	if !ok {
		return nil, service.ErrBusy
	}
	defer release()
	t, err := w.newTask(ctx, r)
	if err != nil {
		return nil, service.Fail(codeBadRequest, err.Error())
	}
	running, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var run *hostedRun
	if r.Line(runHeader) != "" {
		if run = w.joinRun(r); run == nil {
			return nil, service.Fail(codeNoRun, "the worker no longer has the files of this run")
		}
		defer run.users.Done()
		defer run.tasks.Done()
		defer context.AfterFunc(run.overQuota, func() { stop(context.Cause(run.overQuota)) })()
		t.Dir = run.checkout.Tree
		t.Env = append(t.Env, run.checkout.Env()...)
	}
	if !w.beginTask(running, t) {
		return nil, service.ErrBusy
	}
	end, err := w.runInSlot(running, t, run)
	<-w.slots
	if w.settle(ctx, t, end, err, release) {
		return nil, errWorkerStopped
	}
	chunk := end.chunk()
	if err == nil {
		return chunk, nil
	}
	// A failure has no body, so the exit code is sent ahead of it.
	if sendErr := r.Send(ctx, chunk); sendErr != nil {
		return nil, sendErr
	}
	return nil, service.Fail(codeFailed, err.Error())
}

// newTask validates a request. It repeats the caller's checks, because callers are not trusted.
func (w *Worker) newTask(ctx context.Context, r *service.Request) (*Task, error) {
	options, input, err := splitRequest(r.Body, r.Line(optionsHeader))
	switch {
	case err != nil:
		return nil, err
	case options.needsPermission() && !w.cfg.AllowSetup:
		return nil, errSetupNotAllowed
	case options.needsTree() && r.Line(runHeader) == "":
		return nil, errors.New("--setup and --return need --with")
	}
	t := &Task{Request: r, Options: options, Stdout: markedWriter(ctx, r, stdoutMark), Stderr: markedWriter(ctx, r, stderrMark)}
	t.size = len(r.Body)
	r.Body = input
	if options.Setup != "" {
		t.Hook = Setup
		return t, nil
	}
	t.Job, err = strconv.Atoi(r.Line(jobHeader))
	if err != nil || t.Job < 1 {
		return nil, errors.New("this endpoint only accepts jobs from zyre call --each")
	}
	t.Env = []string{"ZYRE_JOB_NUMBER=" + strconv.Itoa(t.Job)}
	return t, nil
}

// runInSlot runs a task and handles the files that it has written. The caller must hold a slot.
func (w *Worker) runInSlot(ctx context.Context, t *Task, run *hostedRun) (exitInfo, error) {
	if t.Hook == Setup {
		return w.runSetup(ctx, t, run)
	}
	slot, release := w.numberSlot()
	defer release()
	t.Env = append(t.Env, "ZYRE_JOB_SLOT="+slot)
	if len(t.Options.Return) == 0 {
		return w.runTask(ctx, t)
	}
	files, err := watchReturned(ctx, t.Dir, expandPatterns(t.Options.Return, t.Job, slot), run.setupOutput())
	if err != nil {
		return exitInfo{Exit: noExit, NotStarted: true}, withReturnError(nil, err)
	}
	end, err := w.runTask(ctx, t)
	send := func(chunk []byte) error { return t.Send(ctx, chunk) }
	return end, withReturnError(err, files.Send(ctx, send, t.Stderr))
}

// withReturnError adds a failure to return files to the error of a job. Either may be nil.
func withReturnError(jobErr, returnErr error) error {
	switch {
	case returnErr == nil:
		return jobErr
	case jobErr == nil:
		return fmt.Errorf("--return: %w", returnErr)
	}
	return fmt.Errorf("%w; --return: %w", jobErr, returnErr)
}

// numberSlot reserves the lowest slot number that no running job has, counting from 1.
func (w *Worker) numberSlot() (slot string, release func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	i := slices.Index(w.numbersInUse, false)
	if i < 0 {
		i = len(w.numbersInUse)
		w.numbersInUse = append(w.numbersInUse, false)
	}
	w.numbersInUse[i] = true
	return strconv.Itoa(i + 1), func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.numbersInUse[i] = false
	}
}

// runTask runs a task within the time limit that its caller requested.
func (w *Worker) runTask(ctx context.Context, t *Task) (exitInfo, error) {
	if millis, err := strconv.ParseInt(t.Line(timeoutHeader), 10, 64); err == nil {
		limit := time.Duration(millis) * time.Millisecond
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, limit, timeoutError(limit))
		defer cancel()
	}
	began := time.Now()
	err := w.cfg.Run(ctx, t)
	t.noteEnd()
	end := exitInfo{Millis: time.Since(began).Milliseconds()}
	if failed, ok := errors.AsType[*execute.FailedError](err); ok {
		end.Exit = failed.Code
	} else if err != nil {
		end.Exit = noExit
		end.NotStarted = errors.As(err, new(*execute.StartError))
	}
	return end, err
}

func timeoutError(limit time.Duration) error {
	return fmt.Errorf("the command was stopped after --timeout %v", limit)
}

// markedWriter returns a writer that sends each write as one chunk of the given type.
func markedWriter(ctx context.Context, r *service.Request, mark byte) io.Writer {
	return execute.WriterFunc(func(chunk []byte) error { return r.Send(ctx, append([]byte{mark}, chunk...)) })
}
