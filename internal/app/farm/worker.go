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

// A Task is a call or a job that has a slot at a Worker.
type Task struct {
	*service.Request
	Job    int      // its number; zero for an ordinary call
	Dir    string   // empty without a tree
	Env    []string // variables for its command
	Stdout io.Writer
	Stderr io.Writer // nil for an ordinary call, whose caller takes only one stream
}

// WorkerConfig is the configuration of a Worker.
type WorkerConfig struct {
	Service   string
	Slots     int                  // tasks that run at once
	Workspace *workspace.Workspace // if nil, the worker takes no trees
	// Run performs a task. If ctx ends first, it returns the cause. It returns an
	// *execute.FailedError for an exit code.
	Run func(ctx context.Context, t *Task) error
	// Warn receives errors that no caller learns of.
	Warn func(error)
}

// A Worker offers a service to ordinary callers and to Run. Both share its slots.
type Worker struct {
	cfg      WorkerConfig
	services []*service.Service // in the order of their closing
	slots    chan struct{}      // has an element for each task; senders are served in order
	closing  context.Context
	close    context.CancelFunc

	mu      sync.Mutex
	loans   map[loanKey]*loan // guarded by mu
	returns sync.WaitGroup    // counts the checkouts that are not released
}

// Serve starts a worker, which must be closed. A service whose name has an endpoint takes only
// ordinary calls.
func Serve(m *service.Mesh, cfg WorkerConfig) (*Worker, error) {
	w := &Worker{cfg: cfg, slots: make(chan struct{}, cfg.Slots), loans: map[loanKey]*loan{}}
	w.closing, w.close = context.WithCancel(context.Background())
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
	// One caller gets a quarter of an endpoint's places, and must be able to fill all slots.
	serve(jobEndpoint, w.answerJob, service.Parallel(4*(cfg.Slots+spareCalls)))
	if cfg.Workspace != nil {
		serve(filesEndpoint, w.answerFiles)
		serve(treeEndpoint, w.answerTree)
	}
	return w, err
}

// spareCalls is how many jobs of one caller may wait for a slot, or for their answers to leave.
const spareCalls = 16

// Close refuses new work, and waits until running tasks have ended or ctx ends.
func (w *Worker) Close(ctx context.Context) error {
	w.close()
	var err error
	for _, s := range w.services {
		err = errors.Join(err, s.Close(ctx))
	}
	if err == nil {
		w.returns.Wait()
	}
	return err
}

// takeSlot waits for up to turnTime. A freed slot goes to the call that has waited longest, so
// callers take turns.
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
	case <-time.After(turnTime):
	case <-w.closing.Done():
	case <-ctx.Done():
	}
	return false
}

func (w *Worker) answerCall(ctx context.Context, r *service.Request) ([]byte, error) {
	if !w.takeSlot(ctx) { // Only jobs can be in its way.
		return nil, service.ErrBusy
	}
	defer func() { <-w.slots }()
	stdout := execute.WriterFunc(func(piece []byte) error { return r.Send(ctx, piece) })
	return nil, w.cfg.Run(ctx, &Task{Request: r, Stdout: stdout})
}

func (w *Worker) answerJob(ctx context.Context, r *service.Request) ([]byte, error) {
	number, err := strconv.Atoi(r.Line(jobLine))
	if err != nil || number < 1 {
		return nil, service.Fail(400, "this endpoint takes the jobs of zyre call --each")
	}
	t := &Task{Request: r, Job: number, Env: []string{"ZYRE_JOB_NUMBER=" + strconv.Itoa(number)}}
	t.Stdout = markedWriter(ctx, r, stdoutMark)
	t.Stderr = markedWriter(ctx, r, stderrMark)
	running, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	if r.Line(runLine) != "" {
		l := w.enterLoan(r)
		if l == nil {
			return nil, service.Fail(codeNoRun, "the worker does not hold the tree")
		}
		defer l.users.Done()
		defer context.AfterFunc(l.overrun, func() { stop(context.Cause(l.overrun)) })()
		t.Dir = l.checkout.Tree
		t.Env = append(t.Env, "ZYRE_BUILD_CACHE="+l.checkout.Cache)
	}
	if !w.takeSlot(running) {
		return nil, service.ErrBusy
	}
	end, err := w.runJob(running, t)
	<-w.slots
	if w.wasStopped(err) {
		return nil, service.Fail(codeStopped, "the worker was stopped")
	}
	piece, _ := json.Marshal(end) // Numbers always can be.
	piece = append([]byte{endMark}, piece...)
	if err == nil {
		return piece, nil
	}
	if sendErr := r.Send(ctx, piece); sendErr != nil {
		return nil, sendErr
	}
	return nil, service.Fail(codeFailed, err.Error())
}

func (w *Worker) runJob(ctx context.Context, t *Task) (ending, error) {
	if millis, err := strconv.ParseInt(t.Line(timeoutLine), 10, 64); err == nil {
		limit := time.Duration(millis) * time.Millisecond
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, limit, errTimeout(limit))
		defer cancel()
	}
	began := time.Now()
	err := w.cfg.Run(ctx, t)
	end := ending{Millis: time.Since(began).Milliseconds()}
	if failed, ok := errors.AsType[*execute.FailedError](err); ok {
		end.Exit = failed.Code
	} else if err != nil {
		end.Exit = noExit
	}
	return end, err
}

func errTimeout(limit time.Duration) error {
	return fmt.Errorf("the command was stopped after --timeout %v", limit)
}

// wasStopped reports whether a job has ended because its worker ends. That says nothing about
// the job. A service manager signals the command together with the worker, in any order.
func (w *Worker) wasStopped(err error) bool {
	if failed, ok := errors.AsType[*execute.FailedError](err); ok && failed.IsFromOutside() {
		return lifecycle.Pause(w.closing, lifecycle.SignalGap) != nil
	}
	return errors.Is(err, execute.ErrStopped)
}

func markedWriter(ctx context.Context, r *service.Request, mark byte) io.Writer {
	return execute.WriterFunc(func(piece []byte) error { return r.Send(ctx, append([]byte{mark}, piece...)) })
}
