package farm

import (
	"context"
	"errors"
	"io"
	"net/url"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/execute"
	"github.com/zyremesh/go-zyre/internal/app/farm/tree"
	"github.com/zyremesh/go-zyre/internal/app/farm/workspace"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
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
	checkout  *workspace.Checkout
	manifest  *tree.Manifest
	files     *io.PipeWriter  // receives the bodies of the calls to filesEndpoint
	overQuota context.Context // canceled if the checkout outgrows the workspace
	users     sync.WaitGroup  // the call to treeEndpoint and the running jobs
	isReady   bool            // all files have arrived; guarded by Worker.mu
}

// A runKey includes the caller, so that no other node can use a run's tree.
type runKey struct {
	caller zyre.ID
	runID  string
}

func keyOf(r *service.Request) runKey { return runKey{r.Caller, r.Line(runHeader)} }

// answerTree copies the caller's tree into a checkout, and holds that until the caller cancels the
// call.
func (w *Worker) answerTree(ctx context.Context, r *service.Request) ([]byte, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(w.closing, cancel)()
	err := w.hostRun(ctx, r)
	switch {
	case errors.Is(err, workspace.ErrFull):
		return nil, service.ErrBusy
	case ctx.Err() != nil:
		return nil, nil
	}
	return nil, err
}

func (w *Worker) hostRun(ctx context.Context, r *service.Request) error {
	w.unpacking <- struct{}{}
	manifest, err := tree.Unpack(r.Body)
	<-w.unpacking
	if err != nil {
		return err
	}
	origin, err := url.PathUnescape(r.Line(originHeader))
	if err != nil {
		return err
	}
	if r.Line(setupHeader) != "" {
		origin = "setup@" + origin // Runs without a setup must neither see nor remove its output.
	}
	checkout, err := w.cfg.Workspace.Acquire(ctx, origin, manifest.DiskUsage())
	if err != nil {
		return err
	}
	incoming, files := io.Pipe()
	defer incoming.Close()
	defer context.AfterFunc(ctx, func() { _ = incoming.Close() })()
	overQuota, stopJobs := context.WithCancelCause(context.Background())
	run := &hostedRun{checkout: checkout, manifest: manifest, files: files, overQuota: overQuota}
	run.users.Add(1)
	defer run.users.Done()
	synced := make(chan struct{})
	w.monitors.Go(func() { w.monitor(run, synced, stopJobs) })
	w.register(r, run, false)
	defer w.unregister(r)
	if err := syncTree(ctx, r, manifest, checkout, incoming); err != nil {
		_ = incoming.CloseWithError(err) // This fails an upload in progress with the same reason.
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

// syncTree makes a checkout equal to the caller's tree. It asks the caller only for the files that no
// local checkout has.
func syncTree(ctx context.Context, r *service.Request, manifest *tree.Manifest, checkout *workspace.Checkout, incoming io.Reader) error {
	root, err := os.OpenRoot(checkout.Tree)
	if err != nil {
		return err
	}
	defer root.Close()
	kept := checkout.Kept()
	if slices.ContainsFunc(kept, manifest.Contains) { // These are source files now, and may be deleted later.
		kept = slices.DeleteFunc(kept, manifest.Contains)
		if err := checkout.Keep(kept); err != nil {
			return err
		}
	}
	similar := checkout.Similar()
	wanted, err := manifest.Restore(ctx, root, similar, kept...)
	for _, other := range similar {
		_ = other.Close() // It was only read.
	}
	if err != nil || wanted.IsEmpty() {
		return err
	}
	if err := r.Send(ctx, append([]byte{wantedMark}, wanted...)); err != nil {
		return err
	}
	return manifest.Receive(ctx, root, wanted, incoming)
}

// keepSetupOutput records what the setup command has added to the tree, so that the next run keeps
// it. After a failure, that run starts from scratch, because the kept files may be the cause.
func (run *hostedRun) keepSetupOutput(ctx context.Context, setupErr error) error {
	if errors.As(setupErr, new(*execute.FailedError)) {
		return run.checkout.Keep(nil)
	}
	if setupErr != nil {
		return nil // It was interrupted, so the output of the previous setup is still the best.
	}
	added, err := run.manifest.Extras(context.WithoutCancel(ctx), run.checkout.Tree)
	if err != nil {
		return err
	}
	return run.checkout.Keep(added)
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
	for pause := minCheckInterval; lifecycle.Pause(inUse, pause) == nil; {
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

// unregister makes the worker reject further jobs and files of a run.
func (w *Worker) unregister(r *service.Request) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.runs, keyOf(r))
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
	if run == nil || !run.isReady || run.overQuota.Err() != nil {
		return nil
	}
	run.users.Add(1)
	return run
}

// answerFiles receives the next part of a run's file upload.
func (w *Worker) answerFiles(_ context.Context, r *service.Request) ([]byte, error) {
	w.mu.Lock()
	run := w.runs[keyOf(r)]
	isExpected := run != nil && !run.isReady
	w.mu.Unlock()
	if !isExpected {
		return nil, service.Fail(codeNoRun, "the worker has not requested any files")
	}
	_, err := run.files.Write(r.Body) // This unblocks when hostRun returns and closes the pipe.
	return nil, err
}
