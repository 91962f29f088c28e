package farm

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// A Verdict is how a job has ended. Its text is part of job logs and of JSON.
type Verdict string

// The verdicts.
const (
	OK      Verdict = "ok"
	Failed  Verdict = "failed"
	InDoubt Verdict = "in doubt" // its worker was lost, and it may have run
	Stopped Verdict = "stopped"  // it was under way when the run ended
)

// A Result is the end of a job.
type Result struct {
	*Job
	Verdict Verdict
	Why     string    // empty if the verdict is OK
	Worker  zyre.Peer // zero if the job was not sent
	Exit    int       // the exit code of its command; negative if none is known
	Began   time.Time
	Took    time.Duration
	Output  Output
}

// A refusal is why a job has not begun at a worker.
type refusal int

const (
	notRefused refusal = iota
	refusedAsBusy
	refusedAsGone   // the worker has left, or has lost the tree
	refusedByRoster // this node may not call
)

// An attempt is one call for a job.
type attempt struct {
	Result
	worker  *worker
	terms   terms
	refusal refusal
	err     error
}

// errNotKept is the failure of a job whose output the caller cannot hold.
var errNotKept = errors.New("the job was stopped, because its output cannot be kept")

// run makes the call, and judges its end.
func (a *attempt) run(ctx context.Context, m *service.Mesh, cfg *Config) {
	a.Began = time.Now()
	a.Exit = noExit
	if a.terms.takesJobs {
		a.err = a.callWorker(ctx, m, cfg)
	} else {
		a.err = a.callService(ctx, m, cfg)
	}
	if a.Took == 0 {
		a.Took = time.Since(a.Began)
	}
	a.judge(ctx)
}

// callService makes an ordinary call.
func (a *attempt) callService(ctx context.Context, m *service.Mesh, cfg *Config) error {
	if cfg.Timeout > 0 {
		// With a deadline, the instance would report the end as a call in doubt.
		var cancel context.CancelCauseFunc
		ctx, cancel = context.WithCancelCause(ctx)
		defer cancel(nil)
		defer time.AfterFunc(cfg.Timeout, func() { cancel(errTimeout(cfg.Timeout)) }).Stop()
	}
	for piece, err := range m.Stream(ctx, cfg.Service, []byte(a.Input), a.worker.options()...) {
		if err != nil && ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err != nil {
			return err
		}
		if err := a.Output.Add(Stdout, piece); err != nil {
			return fmt.Errorf("%w: %w", errNotKept, err)
		}
	}
	return nil
}

// callWorker sends the job to a Worker.
func (a *attempt) callWorker(ctx context.Context, m *service.Mesh, cfg *Config) error {
	opts := append(a.worker.options(), service.Line(jobLine, strconv.Itoa(a.Number)))
	if a.terms.run != "" {
		opts = append(opts, service.Line(runLine, a.terms.run))
	}
	if cfg.Timeout > 0 {
		opts = append(opts, service.Line(timeoutLine, strconv.FormatInt(max(cfg.Timeout.Milliseconds(), 1), 10)))
	}
	for piece, err := range m.Stream(ctx, cfg.Service+jobEndpoint, []byte(a.Input), opts...) {
		if err == nil && len(piece) > 0 {
			err = a.take(piece[0], piece[1:])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// take handles a piece of a Worker's answer. It skips marks that it does not know.
func (a *attempt) take(mark byte, rest []byte) error {
	switch mark {
	case stdoutMark, stderrMark:
		if err := a.Output.Add(Stream(mark), rest); err != nil {
			return fmt.Errorf("%w: %w", errNotKept, err)
		}
	case endMark:
		var end ending
		if err := json.Unmarshal(rest, &end); err != nil {
			return fmt.Errorf("the worker's answer is damaged: %w", err)
		}
		a.Exit = end.Exit
		a.Took = time.Duration(max(end.Millis, 0)) * time.Millisecond
	}
	return nil
}

// judge sets the verdict, or the refusal.
func (a *attempt) judge(ctx context.Context) {
	failure, isFailure := errors.AsType[*service.Failure](a.err)
	hasNoPlace := isFailure && a.terms.takesJobs && (failure.Code == codeNoEndpoint || failure.Code == codeNoRun)
	switch {
	case a.err == nil:
		a.Verdict = OK
	case ctx.Err() != nil && !isFailure:
		a.Verdict = Stopped
		a.Why = "it was under way when the run ended"
	case errors.Is(a.err, service.ErrInDoubt):
		a.Verdict = InDoubt
		a.Why = "its worker was lost"
		if isFailure {
			a.Why = failure.Text
		}
	case errors.Is(a.err, service.ErrBusy):
		a.refusal = refusedAsBusy
	case errors.Is(a.err, service.ErrNoInstance) || hasNoPlace:
		a.refusal = refusedAsGone
	case errors.Is(a.err, access.ErrDenied):
		a.refusal = refusedByRoster
	case isFailure:
		a.Verdict = Failed
		a.Why = failure.Text
	default:
		a.Verdict = Failed
		a.Why = a.err.Error()
	}
}
