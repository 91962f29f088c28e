package farm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/service"
)

// A command that a shutdown has signaled has no result, whatever its exit code: a test runner exits with 1 as it does
// after a failed test, and a script with a trap may exit with 0. The worker cannot see the signals of its commands.
// But a shutdown that signals them also signals their guards, whereas one that lets them finish signals only zyre.

var (
	// errWorkerStopped leaves a job in doubt.
	errWorkerStopped = service.Fail(codeStopped, "the worker was stopped")
	// errSignaled replaces the success of a command that a shutdown has signaled.
	errSignaled = errors.New("the command may not have finished, because a shutdown signaled it")
)

// A broadcast is a SIGTERM for all of the worker's processes. It is created before it happens.
type broadcast struct {
	happened chan struct{}
	at       time.Time // valid once happened is closed
}

// hasHappenedBy reports whether the broadcast has happened, and no later than t.
func (b *broadcast) hasHappenedBy(t time.Time) bool {
	return clock.IsClosed(b.happened) && !b.at.After(t)
}

// A signalLog records the SIGTERMs of a worker and of its guards.
type signalLog struct {
	mu          sync.Mutex
	next        *broadcast // guarded by mu; nil until a task needs it
	broadcastAt time.Time  // guarded by mu; of the last one
	workerAt    time.Time  // guarded by mu; zero until the worker's own process is signaled
}

// nextBroadcast returns the first broadcast from now on.
func (s *signalLog) nextBroadcast() *broadcast {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.next == nil {
		s.next = &broadcast{happened: make(chan struct{})}
	}
	return s.next
}

// noteBroadcast records that a guard has received SIGTERM.
func (s *signalLog) noteBroadcast() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.broadcastAt = time.Now()
	if s.next != nil {
		s.next.at = s.broadcastAt
		close(s.next.happened)
		s.next = nil
	}
}

// isBroadcasting reports whether a broadcast may still be on its way to the worker's own process.
func (s *signalLog) isBroadcasting() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Since(s.broadcastAt) < lifecycle.SignalGap
}

// noteSIGTERM records that the worker's own process has received that signal.
func (s *signalLog) noteSIGTERM() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.workerAt = time.Now()
}

// followsEnd reports whether the worker's SIGTERM came just after the command of t had ended.
func (s *signalLog) followsEnd(t *Task) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.workerAt.Before(t.endedAt) && !s.workerAt.After(t.settlesAt())
}

// beginTask takes a slot for t, and reports whether it got one. It refuses during a broadcast, because the worker is
// about to stop, and the servers that t needs may be gone.
func (w *Worker) beginTask(ctx context.Context, t *Task) bool {
	if !w.takeSlot(ctx) {
		return false
	}
	t.broadcast = w.signals.nextBroadcast()
	if w.signals.isBroadcasting() {
		<-w.slots
		return false
	}
	return true
}

// settlesAt returns when the result of t becomes final. A shutdown signals processes in no particular order, so
// it may reach a command that much earlier than the guard and the worker.
func (t *Task) settlesAt() time.Time { return t.endedAt.Add(lifecycle.SignalGap) }

// awaitSettled waits until a shutdown can no longer explain the end of t, or has explained it.
func (t *Task) awaitSettled() {
	lifecycle.ClosedWithin(context.Background(), t.broadcast.happened, time.Until(t.settlesAt()))
}

// wasSignaled reports whether a broadcast has happened between the start of t and when its result becomes final.
func (t *Task) wasSignaled() bool { return t.broadcast.hasHappenedBy(t.settlesAt()) }

// isInDoubt reports whether a shutdown has signaled the command of t, whose result is err.
func (w *Worker) isInDoubt(t *Task, err error) bool {
	failed, isFailed := errors.AsType[*execute.FailedError](err)
	switch {
	case err == nil:
		// A SIGTERM for the worker alone must not affect the jobs that have just passed.
		return t.wasSignaled()
	case isFailed && failed.Signal == "SIGTERM" && w.closing.Err() != nil:
		return true
	case isFailed || errors.Is(err, execute.ErrGuardDied):
		return t.wasSignaled() || w.signals.followsEnd(t)
	}
	return errors.Is(err, execute.ErrStopped)
}

// callerSettles reports whether the caller wants settlingMark for a job with the result err. Otherwise, it would leave
// the slot idle until the verdict arrives.
func (t *Task) callerSettles(err error) bool {
	if err == nil || execute.WasKilled(err) {
		return t.Line(settleAllHeader) == "1"
	}
	failed, ok := errors.AsType[*execute.FailedError](err)
	return ok && t.Line(settleHeader) == "1" && !slices.Contains(toolMissingCodes, failed.Code)
}

// settle waits for as long as a shutdown can still explain the result err of t, if that delays no other job, and reports
// whether t is in doubt. Its slot must be free. release ends its admission.
func (w *Worker) settle(ctx context.Context, t *Task, end exitInfo, err error, release func()) (isInDoubt bool) {
	hasSetupFailed := t.Hook == Setup && err != nil
	switch {
	case w.isInDoubt(t, err):
	case t.callerSettles(err):
		if unreserve, ok := w.admissions.reserveSettling(t.size); ok {
			defer unreserve()
			release()
		}
		t.sendSettling(ctx, end, err)
		t.awaitSettled()
	case execute.WasKilled(err) || hasSetupFailed:
		t.awaitSettled()
	}
	isInDoubt = w.isInDoubt(t, err)
	if isInDoubt && err == nil { // The worker's log shows it as done.
		what := "a " + cmp.Or(string(t.Hook), "call")
		if t.Job != 0 {
			what = fmt.Sprint("job ", t.Job)
		}
		w.cfg.Warn(fmt.Errorf("%s is in doubt: %w", what, errSignaled))
	}
	return isInDoubt
}

// sendSettling tells the caller the result of a job whose verdict follows later.
func (t *Task) sendSettling(ctx context.Context, end exitInfo, err error) {
	if err != nil {
		end.Error = err.Error()
		end.WasKilled = execute.WasKilled(err)
	}
	chunk := end.chunk()
	chunk[0] = settlingMark
	_ = t.Send(ctx, append([]byte(t.Line(prefixHeader)), chunk...)) // It fails only if nobody awaits the verdict.
}
