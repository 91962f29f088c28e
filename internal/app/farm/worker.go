package farm

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/execute"
	"github.com/zyremesh/go-zyre/internal/app/farm/workspace"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/service"
)

// A Task is a plain call or a job that has acquired a slot on a Worker.
type Task struct {
	*service.Request
	Job    int      // the job's number; zero for a plain call
	Dir    string   // working directory; empty without a tree
	Env    []string // additional environment variables
	Stdout io.Writer
	Stderr io.Writer // nil for a plain call, whose response is a single stream
}

// WorkerConfig is the configuration of a Worker.
type WorkerConfig struct {
	Service   string
	Slots     int                  // limit on concurrent tasks
	Workspace *workspace.Workspace // if nil, the worker accepts no trees
	// Run performs a task. If ctx is canceled first, it must return context.Cause(ctx). It reports a
	// nonzero exit code as an *execute.FailedError.
	Run func(ctx context.Context, t *Task) error
	// Warn receives errors that cannot be returned to any caller.
	Warn func(error)
}

// A Worker offers a service both to plain callers and to Run. They share its slots.
type Worker struct {
	cfg          WorkerConfig
	services     []*service.Service // in the order in which Close closes them
	slots        chan struct{}      // semaphore; a channel serves its waiters in FIFO order
	closing      context.Context    // canceled when Close begins
	beginClosing context.CancelFunc

	mu       sync.Mutex
	runs     map[runKey]*hostedRun // guarded by mu
	monitors sync.WaitGroup        // one for each checkout that has not been released
}

// Serve starts a worker, which must be closed. If the service name includes an endpoint, the worker
// accepts only plain calls.
func Serve(m *service.Mesh, cfg WorkerConfig) (*Worker, error) {
	w := &Worker{cfg: cfg, slots: make(chan struct{}, cfg.Slots), runs: map[runKey]*hostedRun{}}
	w.closing, w.beginClosing = context.WithCancel(context.Background())
	var err error
	serve := func(endpoint string, h service.Handler, opts ...service.ServeOption) {
		if err != nil {
			return
		}
		var s *service.Service
		if s, err = m.Serve(cfg.Service+endpoint, h, append(opts, service.Waiting(0))...); err == nil {
			w.services = append([]*service.Service{s}, w.services...)
		}
	}
	if strings.Contains(cfg.Service, ".") {
		serve("", w.answerCall, service.Parallel(cfg.Slots))
		return w, err
	}
	metadata := map[string]string{slotsKey: strconv.Itoa(cfg.Slots)}
	if cfg.Workspace != nil {
		metadata[workspaceKey] = "1"
	}
	serve("", w.answerCall, service.Parallel(cfg.Slots), service.Metadata(metadata))
	// Package service gives one caller at most a quarter of an endpoint's concurrency, but a single
	// run must be able to fill all slots.
	serve(jobEndpoint, w.answerJob, service.Parallel(4*(cfg.Slots+spareCalls)))
	if cfg.Workspace != nil {
		serve(filesEndpoint, w.answerFiles)
		serve(treeEndpoint, w.answerTree)
	}
	return w, err
}

// spareCalls is how many jobs of one caller may be waiting for a slot or still sending their response.
const spareCalls = 16

// Close rejects new work, and waits until the running tasks have finished or ctx is canceled.
func (w *Worker) Close(ctx context.Context) error {
	w.beginClosing()
	var err error
	for _, s := range w.services {
		err = errors.Join(err, s.Close(ctx))
	}
	if err == nil {
		w.monitors.Wait()
	}
	return err
}

// takeSlot waits up to slotWait for a slot, and reports whether it got one. A freed slot goes to the
// call that has waited longest, so callers share the worker fairly.
func (w *Worker) takeSlot(ctx context.Context) bool {
	if w.closing.Err() != nil {
		return false
	}
	select {
	case w.slots <- struct{}{}:
		return true
	default:
	}
	select {
	case w.slots <- struct{}{}:
		return true
	case <-time.After(slotWait):
	case <-w.closing.Done():
	case <-ctx.Done():
	}
	return false
}

func (w *Worker) answerCall(ctx context.Context, r *service.Request) ([]byte, error) {
	if !w.takeSlot(ctx) { // The service limits plain calls itself, so only jobs can cause a wait.
		return nil, service.ErrBusy
	}
	defer func() { <-w.slots }()
	stdout := execute.WriterFunc(func(chunk []byte) error { return r.Send(ctx, chunk) })
	return nil, w.cfg.Run(ctx, &Task{Request: r, Stdout: stdout})
}

func (w *Worker) answerJob(ctx context.Context, r *service.Request) ([]byte, error) {
	number, err := strconv.Atoi(r.Line(jobHeader))
	if err != nil || number < 1 {
		return nil, service.Fail(400, "this endpoint only accepts jobs from zyre call --each")
	}
	t := &Task{Request: r, Job: number, Env: []string{"ZYRE_JOB_NUMBER=" + strconv.Itoa(number)}}
	t.Stdout = markedWriter(ctx, r, stdoutMark)
	t.Stderr = markedWriter(ctx, r, stderrMark)
	running, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	if r.Line(runHeader) != "" {
		run := w.joinRun(r)
		if run == nil {
			return nil, service.Fail(codeNoRun, "the worker does not hold the tree")
		}
		defer run.users.Done()
		defer context.AfterFunc(run.overQuota, func() { stop(context.Cause(run.overQuota)) })()
		t.Dir = run.checkout.Tree
		t.Env = append(t.Env, "ZYRE_BUILD_CACHE="+run.checkout.Cache)
	}
	if !w.takeSlot(running) {
		return nil, service.ErrBusy
	}
	end, err := w.runJob(running, t)
	<-w.slots
	if w.wasStoppedByShutdown(err) {
		return nil, service.Fail(codeStopped, "the worker was stopped")
	}
	chunk, _ := json.Marshal(end) // Encoding two integers cannot fail.
	chunk = append([]byte{endMark}, chunk...)
	if err == nil {
		return chunk, nil
	}
	// A failure has no body, so the exit code is sent ahead of it.
	if sendErr := r.Send(ctx, chunk); sendErr != nil {
		return nil, sendErr
	}
	return nil, service.Fail(codeFailed, err.Error())
}

// runJob runs a task within the time limit that its caller requested.
func (w *Worker) runJob(ctx context.Context, t *Task) (exitInfo, error) {
	if millis, err := strconv.ParseInt(t.Line(timeoutHeader), 10, 64); err == nil {
		limit := time.Duration(millis) * time.Millisecond
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, limit, timeoutError(limit))
		defer cancel()
	}
	began := time.Now()
	err := w.cfg.Run(ctx, t)
	end := exitInfo{Millis: time.Since(began).Milliseconds()}
	if failed, ok := errors.AsType[*execute.FailedError](err); ok {
		end.Exit = failed.Code
	} else if err != nil {
		end.Exit = noExit
	}
	return end, err
}

func timeoutError(limit time.Duration) error {
	return fmt.Errorf("the command was stopped after --timeout %v", limit)
}

// wasStoppedByShutdown reports whether the worker's shutdown ended a job, which is then in doubt
// rather than failed. A service manager signals the command and the worker in no particular order, so
// after a SIGTERM or SIGKILL this waits briefly to see whether the worker is signaled too.
func (w *Worker) wasStoppedByShutdown(err error) bool {
	if failed, ok := errors.AsType[*execute.FailedError](err); ok && failed.IsFromOutside() {
		return lifecycle.Pause(w.closing, lifecycle.SignalGap) != nil
	}
	return errors.Is(err, execute.ErrStopped)
}

// markedWriter returns a writer that sends each write as one chunk of the given type.
func markedWriter(ctx context.Context, r *service.Request, mark byte) io.Writer {
	return execute.WriterFunc(func(chunk []byte) error { return r.Send(ctx, append([]byte{mark}, chunk...)) })
}
