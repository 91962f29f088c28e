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

	"github.com/zyremesh/go-zyre/internal/app/farm/tree"
	"github.com/zyremesh/go-zyre/internal/app/farm/workspace"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// checkPause is the shortest time between two measurements of a checkout.
	checkPause = time.Second
	// checkShare is how many times longer a pause is at least than the measurement before it.
	checkShare = 50
)

// A loan is a checkout that a worker holds for one run, for as long as the call of treeEndpoint
// or one of the run's jobs lasts.
type loan struct {
	checkout *workspace.Checkout
	files    *io.PipeWriter  // takes the bodies of filesEndpoint
	overrun  context.Context // ends if the checkout has grown too large
	users    sync.WaitGroup  // counts the call and the jobs
	isReady  bool            // guarded by the worker's mu
}

type loanKey struct {
	caller zyre.ID
	run    string
}

func keyOf(r *service.Request) loanKey { return loanKey{r.Caller, r.Line(runLine)} }

// answerTree copies a tree into a checkout, and holds that until the caller ends the call.
func (w *Worker) answerTree(ctx context.Context, r *service.Request) ([]byte, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(w.closing, cancel)()
	err := w.lend(ctx, r)
	switch {
	case errors.Is(err, workspace.ErrCrowded):
		return nil, service.ErrBusy
	case ctx.Err() != nil:
		return nil, nil
	}
	return nil, err
}

func (w *Worker) lend(ctx context.Context, r *service.Request) error {
	manifest, err := tree.Unpack(r.Body)
	if err != nil {
		return err
	}
	origin, err := url.PathUnescape(r.Line(originLine))
	if err != nil {
		return err
	}
	checkout, err := w.cfg.Workspace.Acquire(ctx, origin, manifest.Room())
	if err != nil {
		return err
	}
	arriving, files := io.Pipe()
	defer arriving.Close()
	defer context.AfterFunc(ctx, func() { _ = arriving.Close() })()
	overrun, stopJobs := context.WithCancelCause(context.Background())
	l := &loan{checkout: checkout, files: files, overrun: overrun}
	l.users.Add(1)
	defer l.users.Done()
	filled := make(chan struct{})
	w.returns.Go(func() { w.watch(l, filled, stopJobs) })
	w.setLoan(r, l, false)
	defer w.setLoan(r, nil, false)
	if err := fill(ctx, r, manifest, checkout, arriving); err != nil {
		_ = arriving.CloseWithError(err) // The caller may be sending files, and learns why.
		return err
	}
	close(filled)
	w.setLoan(r, l, true)
	if err := r.Send(ctx, []byte{readyMark}); err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return nil
	case <-overrun.Done():
		return context.Cause(overrun)
	}
}

// fill makes a checkout equal to the caller's tree.
func fill(ctx context.Context, r *service.Request, manifest *tree.Manifest, checkout *workspace.Checkout, arriving io.Reader) error {
	root, err := os.OpenRoot(checkout.Tree)
	if err != nil {
		return err
	}
	defer root.Close()
	similar := checkout.Similar()
	wanted, err := manifest.Restore(ctx, root, similar)
	for _, other := range similar {
		_ = other.Close() // It was only read.
	}
	if err != nil || !slices.ContainsFunc(wanted, func(b byte) bool { return b != 0 }) {
		return err
	}
	if err := r.Send(ctx, append([]byte{wantedMark}, wanted...)); err != nil {
		return err
	}
	return manifest.Receive(ctx, root, wanted, arriving)
}

// watch keeps a checkout within the limit of the workspace, and releases it after its last user.
func (w *Worker) watch(l *loan, filled <-chan struct{}, stopJobs context.CancelCauseFunc) {
	used, unused := context.WithCancel(context.Background())
	go func() {
		l.users.Wait()
		unused()
	}()
	select {
	case <-filled:
	case <-used.Done():
	}
	for pause := checkPause; lifecycle.Pause(used, pause) == nil; {
		began := time.Now()
		if err := l.checkout.Check(used); err != nil {
			stopJobs(err)
		}
		pause = max(checkPause, checkShare*time.Since(began))
	}
	stopJobs(nil)
	if err := l.checkout.Release(); err != nil {
		w.cfg.Warn(err)
	}
}

// setLoan notes the loan of a run. If l is nil, the run gets no more jobs.
func (w *Worker) setLoan(r *service.Request, l *loan, isReady bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if l == nil {
		delete(w.loans, keyOf(r))
		return
	}
	l.isReady = isReady
	w.loans[keyOf(r)] = l
}

// enterLoan counts a job as a user of its run's loan. It returns nil if no loan is ready.
func (w *Worker) enterLoan(r *service.Request) *loan {
	w.mu.Lock()
	defer w.mu.Unlock()
	l := w.loans[keyOf(r)]
	if l == nil || !l.isReady || l.overrun.Err() != nil {
		return nil
	}
	l.users.Add(1)
	return l
}

// answerFiles takes the next part of the files that a run sends.
func (w *Worker) answerFiles(_ context.Context, r *service.Request) ([]byte, error) {
	w.mu.Lock()
	l := w.loans[keyOf(r)]
	isExpected := l != nil && !l.isReady
	w.mu.Unlock()
	if !isExpected {
		return nil, service.Fail(codeNoRun, "the worker expects no files")
	}
	_, err := l.files.Write(r.Body) // It ends with the loan.
	return nil, err
}
