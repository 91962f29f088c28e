package farm

import (
	"cmp"
	"context"
	"errors"
	"io"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
)

// A Task is a plain call, a job or a hook that a Worker runs.
type Task struct {
	*service.Request
	Job     int      // the job's number; otherwise zero
	Hook    Hook     // if set, that line of Options replaces the worker's command
	Options Options  // from the caller
	Dir     string   // working directory; empty without a tree
	Env     []string // variables that the worker adds, which override those in Options
	Stdout  io.Writer
	Stderr  io.Writer // nil for a plain call, whose response is a single stream

	Adopt func(*execute.Background) // receives the background processes of a setup; otherwise nil

	size      int        // bytes in the request, including its options
	broadcast *broadcast // the first one since the task began
	endedAt   time.Time  // when its command ended
}

// noteEnd records that the command has ended, unless that is known. Run may return seconds later, once the command's
// background processes have stopped.
func (t *Task) noteEnd() {
	if t.endedAt.IsZero() {
		t.endedAt = time.Now()
	}
}

// WorkerConfig is the configuration of a Worker.
type WorkerConfig struct {
	Service    string
	Slots      int             // limit on concurrent tasks
	Workspace  *tree.Workspace // if nil, the worker accepts no trees
	AllowSetup bool            // accept Options.Env and the hooks
	// Run performs a task. If ctx is canceled first, it must return context.Cause(ctx). It reports a
	// nonzero exit code as an *execute.FailedError, and a failure to start as an *execute.StartError.
	Run func(ctx context.Context, t *Task) error
	// Warn receives errors that cannot be returned to any caller.
	Warn func(error)

	signals *signalLog // nil if no signals are recorded
}

// A Worker offers a service both to plain callers and to Run. They share its slots.
type Worker struct {
	cfg          WorkerConfig
	guard        *access.Guard      // nil in an open mesh
	services     []*service.Service // in the order in which Close closes them
	slots        chan struct{}      // semaphore; a channel serves its waiters in FIFO order
	unpacking    chan struct{}      // semaphore that limits the memory for parsing manifests
	closing      context.Context    // canceled when Close begins
	beginClosing context.CancelFunc
	admissions   admissions
	signals      *signalLog

	mu           sync.Mutex
	runs         map[runKey]*hostedRun // guarded by mu
	numbersInUse []bool                // guarded by mu; see numberSlot
	monitors     sync.WaitGroup        // one for each checkout that has not been released
}

// Serve starts a worker, which must be closed. If the service name includes an endpoint, the worker
// accepts only plain calls.
func Serve(m *service.Mesh, cfg WorkerConfig) (*Worker, error) {
	w := &Worker{cfg: cfg, guard: hooks.Guard(m.Node()), slots: make(chan struct{}, cfg.Slots), runs: map[runKey]*hostedRun{}}
	w.signals = cmp.Or(cfg.signals, &signalLog{})
	w.unpacking = make(chan struct{}, 1)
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
		serve("", w.answerEndpoint, service.Parallel(callerShares*(cfg.Slots+maxSettling)))
		return w, err
	}
	metadata := map[string]string{slotsKey: strconv.Itoa(cfg.Slots), optionsKey: "1"}
	if cfg.AllowSetup {
		metadata[setupKey] = "1"
	}
	if cfg.Workspace != nil {
		metadata[workspaceKey] = "1"
		metadata[orderKey] = "1"
		metadata[teardownKey] = "1"
	}
	serve("", w.answerCall, service.Parallel(cfg.Slots), service.Metadata(metadata))
	// Package service gives one caller at most a quarter of an endpoint's concurrency, but a single
	// run must be able to fill all slots.
	serve(jobEndpoint, w.answerJob, service.Parallel(callerShares*(cfg.Slots+spareCalls+maxSettling)))
	if cfg.Workspace != nil {
		serve(endEndpoint, w.answerEnd)
		serve(filesEndpoint, w.answerFiles)
		serve(treeEndpoint, w.answerTree)
	}
	return w, err
}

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
