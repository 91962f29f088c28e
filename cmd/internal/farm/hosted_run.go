package farm

import (
	"context"
	"errors"
	"io"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// minCheckInterval is the shortest time between two measurements of a checkout's disk usage.
	minCheckInterval = time.Second
	// checkCostFactor stretches that interval for large checkouts, so that measuring takes at most
	// about 2% of the time.
	checkCostFactor = 50
)

// A hostedRun is a Worker's state for one caller's run. It holds a checkout until the caller's call to
// treeEndpoint and all of the run's jobs have ended, so a caller that disappears leaves nothing
// locked.
type hostedRun struct {
	checkout  *tree.Checkout
	manifest  *tree.Manifest
	files     *io.PipeWriter  // receives the bodies of the calls to filesEndpoint
	overQuota context.Context // canceled if the checkout outgrows the workspace
	users     sync.WaitGroup  // the call to treeEndpoint and the running jobs
	isReady   bool            // all files have arrived; guarded by Worker.mu

	origin   string
	hasSetup bool                        // the caller has announced a setup
	setup    atomic.Pointer[hostedSetup] // set when that starts; its fields may be read once tasks is done
	tasks    sync.WaitGroup              // what must finish before the teardown
	ending   context.Context             // canceled when the run accepts no more jobs
	end      context.CancelFunc
	tell     func(text string) // sends a notice to the caller, if it is still there

	endingSince time.Time // zero until rejectJobs; guarded by Worker.mu
}

// A runKey includes the caller, so that no other node can use a run's tree.
type runKey struct {
	caller zyre.ID
	runID  string
}

func keyOf(r *service.Request) runKey { return runKey{r.Caller, r.Line(runHeader)} }

// answerTree copies the caller's tree into a checkout, and holds that until the caller cancels the
// call or ends the run, or the worker shuts down.
func (w *Worker) answerTree(ctx context.Context, r *service.Request) ([]byte, error) {
	run := &hostedRun{hasSetup: r.Line(setupHeader) != ""}
	run.tell = func(text string) { _ = r.Send(ctx, append([]byte{noticeMark}, text...)) }
	run.ending, run.end = context.WithCancel(ctx)
	defer run.end()
	defer context.AfterFunc(w.closing, run.end)()
	run.users.Add(1)
	defer run.users.Done()
	defer w.unregister(r, run)
	err := w.hostRun(run.ending, r, run)
	wasEnded := run.ending.Err() != nil
	w.rejectJobs(run)
	if run.hasSetup {
		w.undoSetup(ctx, r, run)
	}
	switch {
	case errors.Is(err, tree.ErrWorkspaceFull):
		return nil, service.ErrBusy
	case wasEnded:
		return nil, nil
	}
	return nil, err
}

// hostRun prepares the tree of a run, and then accepts its jobs until ctx is canceled or the tree
// outgrows the workspace.
func (w *Worker) hostRun(ctx context.Context, r *service.Request, run *hostedRun) error {
	order, err := w.parseTree(r, run)
	if err != nil {
		return err
	}
	if w.isUndoingSetup(run.origin) {
		return service.ErrBusy
	}
	run.checkout, err = w.cfg.Workspace.Acquire(ctx, run.origin, run.manifest.DiskUsage())
	if err != nil {
		return err
	}
	incoming, files := io.Pipe()
	defer incoming.Close()
	defer context.AfterFunc(ctx, func() { _ = incoming.Close() })()
	overQuota, stopJobs := context.WithCancelCause(context.Background())
	run.files = files
	run.overQuota = overQuota
	synced := make(chan struct{})
	w.monitors.Go(func() { w.monitor(run, synced, stopJobs) })
	if run.checkout.LostCache {
		run.tell("deleted the build cache of this directory to make space")
	}
	w.register(r, run, false)
	if err := run.syncTree(ctx, r, order, incoming); err != nil {
		_ = incoming.CloseWithError(err) // This fails an upload in progress with the same reason.
		if ctx.Err() == nil {
			_ = run.checkout.Discard() // The kept files may be the cause, and would then fail every run.
		}
		return err
	}
	close(synced)
	w.register(r, run, true)
	if err := r.Send(ctx, []byte{readyMark}); err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return nil
	case <-overQuota.Done():
		return context.Cause(overQuota)
	}
}

// parseTree stores the manifest and the origin of a request in run, and returns the order of its files.
func (w *Worker) parseTree(r *service.Request, run *hostedRun) (order []byte, err error) {
	order, packed, ok := cutPrefix(r.Body, r.Line(orderHeader))
	if !ok {
		return nil, errors.New("malformed order of files")
	}
	r.Body = nil // It would become the standard input of the teardown.
	w.unpacking <- struct{}{}
	run.manifest, err = tree.Unpack(packed)
	<-w.unpacking
	if err != nil {
		return nil, err
	}
	run.origin, err = url.PathUnescape(r.Line(originHeader))
	if run.hasSetup {
		run.origin = "setup@" + run.origin // Runs without a setup must neither see nor remove its output.
	}
	return order, err
}

// syncTree makes a checkout equal to the caller's tree. It asks the caller only for the files that no
// local checkout has.
func (run *hostedRun) syncTree(ctx context.Context, r *service.Request, order []byte, incoming io.Reader) error {
	manifest := run.manifest
	checkout := run.checkout
	root, err := disk.OS.OpenRoot(checkout.Tree)
	if err != nil {
		return err
	}
	defer root.Close()
	wanted, err := checkout.Restore(ctx, manifest, root)
	if err != nil {
		return err
	}
	if !wanted.IsEmpty() {
		if err := r.Send(ctx, append([]byte{wantedMark}, wanted...)); err != nil {
			return err
		}
		if err := manifest.Receive(ctx, root, wanted, incoming); err != nil {
			return err
		}
	}
	if len(order) == 0 {
		return nil
	}
	return manifest.ApplyOrder(ctx, root, order)
}

// monitor stops the jobs of a run whose checkout outgrows the workspace, and releases the checkout
// after its last user has finished.
func (w *Worker) monitor(run *hostedRun, synced <-chan struct{}, stopJobs context.CancelCauseFunc) {
	inUse, markUnused := context.WithCancel(context.Background())
	go func() {
		run.users.Wait()
		markUnused()
	}()
	select {
	case <-synced:
	case <-inUse.Done():
	}
	for pause := minCheckInterval; clock.Sleep(inUse, pause) == nil; {
		began := time.Now()
		if err := run.checkout.Check(inUse); err != nil {
			stopJobs(err)
		}
		pause = max(minCheckInterval, checkCostFactor*time.Since(began))
	}
	stopJobs(nil)
	if err := run.checkout.Release(); err != nil {
		w.cfg.Warn(err)
	}
}

// rejectJobs makes the worker reject further jobs and files of a run. The lock ensures that no job is
// still about to join it.
func (w *Worker) rejectJobs(run *hostedRun) {
	w.mu.Lock()
	defer w.mu.Unlock()
	run.end()
	run.endingSince = time.Now()
}

func (w *Worker) unregister(r *service.Request, run *hostedRun) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.runs[keyOf(r)] == run {
		delete(w.runs, keyOf(r))
	}
}

// register makes the worker accept the files of a run or, once it is ready, its jobs.
func (w *Worker) register(r *service.Request, run *hostedRun, isReady bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	run.isReady = isReady
	w.runs[keyOf(r)] = run
}

// joinRun adds a job to the users of its run. It returns nil if that run does not accept jobs.
func (w *Worker) joinRun(r *service.Request) *hostedRun {
	w.mu.Lock()
	defer w.mu.Unlock()
	run := w.runs[keyOf(r)]
	if run == nil || !run.isReady || run.overQuota.Err() != nil || run.ending.Err() != nil {
		return nil
	}
	run.users.Add(1)
	run.tasks.Add(1)
	return run
}

// answerFiles receives the next part of a run's file upload.
func (w *Worker) answerFiles(_ context.Context, r *service.Request) ([]byte, error) {
	w.mu.Lock()
	run := w.runs[keyOf(r)]
	isExpected := run != nil && !run.isReady && run.ending.Err() == nil
	w.mu.Unlock()
	if !isExpected {
		return nil, service.Fail(codeNoRun, "the worker has not requested any files")
	}
	_, err := run.files.Write(r.Body) // This unblocks when hostRun returns and closes the pipe.
	return nil, err
}
