package farm

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
)

// teardownTimeout limits a teardown, because its caller may be gone and could not cancel it.
const teardownTimeout = 10 * time.Minute

const notKeptNotice = "the files of --setup are not kept for the next run: "

var (
	errSecondSetup     = errors.New("the run has no setup, or has run it already")
	errTeardownTimeout = fmt.Errorf("the command was stopped after %v", teardownTimeout)
	errTeardownDenied  = errors.New("it did not run, because the caller may no longer call this service")
)

// A hostedSetup is what a run's setup leaves for the end of the run.
type hostedSetup struct {
	task       *Task
	background *execute.Background              // nil if it left no processes
	output     atomic.Pointer[tree.SetupOutput] // nil if its files must not be kept
}

// runSetup runs the setup command of a run, and keeps its files and background processes.
func (w *Worker) runSetup(ctx context.Context, t *Task, run *hostedRun) (exitInfo, error) {
	setup := &hostedSetup{task: t}
	if !run.hasSetup || !run.setup.CompareAndSwap(nil, setup) {
		return exitInfo{Exit: noExit, NotStarted: true}, errSecondSetup
	}
	output, err := run.checkout.BeginSetup(run.manifest)
	if err != nil {
		return exitInfo{Exit: noExit, NotStarted: true}, err
	}
	t.Adopt = func(b *execute.Background) { setup.background = b }
	end, err := w.runTask(ctx, t)
	if err != nil {
		return end, err
	}
	if setup.background != nil {
		run.tasks.Go(func() { run.watchBackground(setup.background) })
	}
	if err := output.Scan(context.WithoutCancel(ctx)); err != nil {
		run.tell(notKeptNotice + err.Error())
	} else {
		setup.output.Store(output)
	}
	return end, nil
}

// setupOutput returns the files of the run's setup, or nil if none will be kept.
func (run *hostedRun) setupOutput() *tree.SetupOutput {
	if setup := run.setup.Load(); setup != nil {
		return setup.output.Load()
	}
	return nil
}

// watchBackground tells the caller about the servers of the setup. If they exit early, that would explain
// failed jobs.
func (run *hostedRun) watchBackground(b *execute.Background) {
	const exited = "the background processes of --setup have exited before the end of the run"
	if clock.IsClosed(b.Gone()) {
		run.tell(exited + "; --live shows their output")
		return
	}
	run.tell("--setup left processes in the background; they run until the run ends, and their output is discarded")
	select {
	case <-b.Gone():
		run.tell(exited)
	case <-run.ending.Done():
	}
}

// answerEnd ends a run, whose call to treeEndpoint then reports on the teardown.
func (w *Worker) answerEnd(_ context.Context, r *service.Request) ([]byte, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if run := w.runs[keyOf(r)]; run != nil {
		run.end()
	}
	return nil, nil
}

// undoSetup waits for the jobs of a run that is ending, runs its teardown, stops what its setup
// left running, and keeps its files. It continues if the caller is gone. ctx and r belong to the call to
// treeEndpoint.
func (w *Worker) undoSetup(ctx context.Context, r *service.Request, run *hostedRun) {
	run.tasks.Wait()
	setup := run.setup.Load()
	if setup == nil {
		return
	}
	var end exitInfo
	var isExcused bool
	if setup.task.Options.Teardown != "" {
		end, isExcused = w.runTeardown(ctx, r, run, setup.task)
	}
	// A setup that was signaled may have created only some of its files, and a teardown that has failed may have
	// removed only some.
	areFilesWhole := !setup.task.wasSignaled() && end.Error == ""
	if isExcused {
		run.tell("warning: --teardown was skipped or did not succeed during the worker's shutdown: " + end.Error)
		end.Error = "" // The setup's servers may already be gone, so this must not fail the run.
	}
	if setup.background != nil {
		setup.background.Stop(func(warning string) { run.tell("--setup: " + warning) })
	}
	if output := setup.output.Load(); output != nil && areFilesWhole {
		if err := output.Keep(context.WithoutCancel(ctx)); err != nil {
			run.tell(notKeptNotice + err.Error())
		}
	}
	_ = r.Send(ctx, end.chunk()) // A caller that misses it warns the user.
}

// runTeardown runs the teardown of a setup. isExcused means that it has failed, but that a shutdown has signaled it or the
// setup's processes.
func (w *Worker) runTeardown(ctx context.Context, r *service.Request, run *hostedRun, setup *Task) (_ exitInfo, isExcused bool) {
	endpoint := w.cfg.Service + jobEndpoint
	if !access.AllowsService(w.guard.Policy(), r.CallerKey, access.Call, endpoint, nil) {
		w.cfg.Warn(fmt.Errorf("--teardown of %v: %w", r.Caller, errTeardownDenied))
		return exitInfo{Exit: noExit, NotStarted: true, Error: errTeardownDenied.Error()}, false
	}
	ctx, cancel := context.WithTimeoutCause(context.WithoutCancel(ctx), teardownTimeout, errTeardownTimeout)
	defer cancel()
	output := func(mark byte) io.Writer {
		toCaller := markedWriter(ctx, r, mark)
		return execute.WriterFunc(func(text []byte) error {
			_, _ = toCaller.Write(text) // An error would stop the command.
			return nil
		})
	}
	t := &Task{
		Request: r, Hook: Teardown, Options: setup.Options, Dir: run.checkout.Tree, Env: run.checkout.Env(),
		Stdout: output(stdoutMark), Stderr: output(stderrMark), broadcast: w.signals.nextBroadcast(),
	}
	end, err := w.runTask(ctx, t)
	if err == nil && t.wasSignaled() {
		err = errSignaled
	}
	if err == nil {
		return end, false
	}
	end.Error = err.Error()
	t.awaitSettled()
	return end, setup.broadcast.hasHappenedBy(t.settlesAt()) || w.isInDoubt(t, err)
}

// isUndoingSetup reports whether an earlier run from an origin is still ending. Its teardown or its
// servers would collide with a new setup. An origin is only a claim, so a run counts for a limited time.
func (w *Worker) isUndoingSetup(origin string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, run := range w.runs {
		isEnding := !run.endingSince.IsZero() && time.Since(run.endingSince) < endTimeout
		if run.hasSetup && run.origin == origin && isEnding {
			return true
		}
	}
	return false
}
