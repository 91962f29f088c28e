package farm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
)

const (
	// cleanupTimeout is how long a finished run waits for its workers to stop their processes.
	cleanupTimeout = time.Minute
	// endTimeout replaces it if there is a teardown. Workers enforce teardownTimeout themselves, so this
	// only protects against one that does not.
	endTimeout = teardownTimeout + cleanupTimeout
	// slowEnd is how long the end of a run may take before the user is told what it is waiting for.
	slowEnd = 3 * time.Second
)

// ErrTeardown is wrapped by the error of Run if all jobs have a result, but Options.Teardown has failed on
// a worker, or was not awaited.
var ErrTeardown = errors.New("--teardown")

var errEndInterrupted = errors.New("the wait was interrupted")

// drain waits for all attempts after ctx was canceled, and reports every job that may have run.
func (d *dispatcher) drain(ctx context.Context) (err error) {
	for len(d.running) > 0 {
		select {
		case a := <-d.ended:
			finishErr := d.finishAttempt(ctx, a)
			err = cmp.Or(err, finishErr)
		case u := <-d.updates:
			updateErr := d.applyUpdate(u)
			err = cmp.Or(err, updateErr)
		}
	}
	for _, job := range d.queue {
		if len(job.failures) == 0 {
			continue
		}
		// It was waiting for a retry, so it must not count as "not run".
		if last := job.failures[len(job.failures)-1]; last.Verdict == InDoubt {
			last.Reason = fmt.Sprintf("its worker was %s, and no other worker took over", last.fateOfWorker())
		}
		reportErr := d.giveUp(job)
		err = cmp.Or(err, reportErr)
	}
	return err
}

// awaitPreparations waits until the workers have released their trees, which includes their teardowns.
// The next signal ends the wait. ctx is the context of the command.
func (d *dispatcher) awaitPreparations(ctx context.Context) (err error) {
	if ctx.Err() == nil {
		defer context.AfterFunc(ctx, func() { d.stopWaiting(errEndInterrupted) })()
	}
	done := make(chan struct{})
	go func() {
		d.preparations.Wait()
		close(done)
	}()
	limit := cleanupTimeout
	if d.cfg.Teardown != "" {
		limit = endTimeout
	}
	defer time.AfterFunc(limit, func() { d.stopWaiting(fmt.Errorf("there was no answer within %v", limit)) }).Stop()
	slow := time.After(slowEnd)
	for {
		select {
		case <-done:
			return err
		case u := <-d.updates:
			updateErr := d.applyUpdate(u)
			err = cmp.Or(err, updateErr)
		case <-slow:
			if d.cfg.hasHooks() {
				d.observer.Notice("waiting for " + d.cfg.cleanupName() + "; if you interrupt this command, the workers continue with it")
			}
		}
	}
}

// cleanupName describes what workers do at the end of a run with hooks.
func (o Options) cleanupName() string {
	if o.Teardown != "" {
		return "the --teardown"
	}
	return "the cleanup after --setup"
}

// watchSecondSignal makes a second Ctrl-C end the wait for teardowns, instead of the process, so that
// the reports are still written. ctx is the context of the command.
func (d *dispatcher) watchSecondSignal(ctx context.Context) (stop func() bool) {
	second := context.Background()
	if d.cfg.hasHooks() {
		second = lifecycle.SecondSignal(ctx)
	}
	return context.AfterFunc(second, func() { d.stopWaiting(errEndInterrupted) })
}

func (d *dispatcher) teardownErr() error {
	switch cause := context.Cause(d.waiting); {
	case d.failedTeardowns > 0:
		return fmt.Errorf("%w failed on %s", ErrTeardown, console.Count(d.failedTeardowns, "worker"))
	case cause != nil && d.cfg.Teardown != "":
		return fmt.Errorf("%w may not have finished: %w", ErrTeardown, cause)
	}
	return nil
}
