package farm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/farm/tree"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// pollInterval is how often the dispatcher refreshes its pool of workers and reports progress.
	pollInterval = 100 * time.Millisecond
	// maxLosses limits the attempts of an idempotent job. If this many workers were lost while they
	// ran it, the job itself is the likely cause.
	maxLosses = 5
)

// ErrInterrupted is returned by Run if its context is canceled before all jobs have finished.
var ErrInterrupted = errors.New("the run was interrupted")

// Config describes a run.
type Config struct {
	Service    string
	Jobs       int            // limit on concurrent jobs; zero for as many as the workers accept
	Idempotent bool           // retry the jobs of a lost worker
	Tree       *tree.Snapshot // if set, jobs run in a copy of it
	Timeout    time.Duration  // for each job; zero for none
	Wait       time.Duration  // how long jobs wait while there is no usable worker

	// Discover waits for the first node. Run calls it once, and only if there is a job to send.
	Discover func(context.Context) error
	// Peers returns the nodes that are currently allowed to receive jobs.
	Peers func() []zyre.Peer
}

// An Observer receives the results of a run. Its methods are called from the dispatcher's goroutine,
// so a slow Observer applies backpressure: no job starts while a method is running.
type Observer interface {
	// IsDone reports whether an earlier run completed the job, in which case it is skipped.
	IsDone(*Job) (bool, error)
	// Finished receives the result of a job. The output is valid only during the call. An error aborts
	// the run.
	Finished(*Result) error
	// Notice receives a message for the user. It may contain untrusted text from peers.
	Notice(string)
	// Progress is called several times a second, and at the end.
	Progress(Status)
}

// Status is the state of a run.
type Status struct {
	Read      int  // jobs read from the input so far
	InputDone bool // the whole input was read, so Read is final
	Running   int
	Workers   int   // nodes that are ready for jobs
	Sending   int   // nodes that are receiving files
	Sent      int64 // bytes sent to those nodes
}

// A dispatcher assigns jobs to workers. Only the goroutine of Run uses it.
type dispatcher struct {
	mesh     *service.Mesh
	cfg      Config
	observer Observer

	input   *input
	hasMore bool   // the input channel has not been closed yet
	queue   []*Job // jobs to retry and at most one new job, sorted by number
	running int
	ended   chan *attempt

	workers      []*worker // the pool
	updates      chan update
	setups       sync.WaitGroup
	hadWorker    bool      // a worker was ready at some point
	starvedSince time.Time // since when jobs have waited without a usable worker; otherwise zero
}

// Run makes one call for each line of jobs, and returns when every job has a result. A failed job is
// reported to o, and is not an error of Run. If Run aborts, the running jobs get the verdict Stopped.
func Run(ctx context.Context, m *service.Mesh, cfg Config, jobs io.Reader, o Observer) error {
	running, stop := context.WithCancel(ctx)
	defer stop()
	d := &dispatcher{mesh: m, cfg: cfg, observer: o, hasMore: true, ended: make(chan *attempt), updates: make(chan update)}
	d.input = readInput(running, jobs)
	err := d.run(running)
	leftEarly := err == nil && !d.isFinished()
	wasCutShort := leftEarly || errors.Is(err, ctx.Err())
	if ctx.Err() != nil && wasCutShort {
		err = ErrInterrupted
	}
	stop()
	err = cmp.Or(err, d.drain(running))
	o.Progress(d.status())
	return cmp.Or(err, d.inputErr())
}

// drain waits for all goroutines after ctx was canceled, and reports every job that may have run.
func (d *dispatcher) drain(ctx context.Context) (err error) {
	for d.running > 0 {
		err = cmp.Or(err, d.finishAttempt(ctx, <-d.ended))
	}
	d.setups.Wait()
	for _, job := range d.queue {
		if job.losses > 0 { // It was waiting for a retry, so it must not count as "not run".
			lost := &Result{Job: job, Verdict: InDoubt, Reason: "its worker was lost, and no other worker took over", Exit: noExit}
			err = cmp.Or(err, d.observer.Finished(lost))
		}
	}
	return err
}

// inputErr returns the read error of the input. That field may only be read after the channel was
// closed.
func (d *dispatcher) inputErr() error {
	if d.hasMore {
		return nil
	}
	return d.input.err
}

// isFinished reports whether every job of the input has a result.
func (d *dispatcher) isFinished() bool {
	if d.hasMore || len(d.queue) > 0 || d.running > 0 {
		return false
	}
	// Cancellation also closes the input channel, but then lines remain unread.
	return d.input.reachedEOF.Load() || d.input.err != nil
}

// run is the event loop.
func (d *dispatcher) run(ctx context.Context) (err error) {
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	hasDiscovered := false
	for err == nil && ctx.Err() == nil && !d.isFinished() {
		if !hasDiscovered && len(d.queue) > 0 {
			hasDiscovered = true
			if err := d.cfg.Discover(ctx); err != nil {
				return err
			}
			d.refreshPool(ctx)
		}
		d.startJobs(ctx)
		var next <-chan *Job // nil while jobs are queued, which applies backpressure to the input
		if d.hasMore && len(d.queue) == 0 {
			next = d.input.jobs
		}
		select {
		case job := <-next:
			err = d.admit(job)
		case a := <-d.ended:
			err = d.finishAttempt(ctx, a)
		case u := <-d.updates:
			d.applyUpdate(u)
		case <-ticker.C:
			if hasDiscovered {
				d.refreshPool(ctx)
			}
			d.observer.Progress(d.status())
			err = d.checkWorkers()
		case <-ctx.Done():
		}
	}
	return err
}

func (d *dispatcher) status() Status {
	inputDone := d.input.reachedEOF.Load() // Load this first, so that the count is final if it is true.
	s := Status{Read: int(d.input.count.Load()), InputDone: inputDone, Running: d.running, Workers: d.count(ready)}
	for _, w := range d.workers {
		if w.isSending.Load() {
			s.Sending++
			s.Sent += w.sent.Load()
		}
	}
	return s
}

// admit queues a job from the input, unless it is skipped or invalid. nil marks the end of the input.
func (d *dispatcher) admit(job *Job) error {
	if job == nil {
		d.hasMore = false
		return nil
	}
	d.input.release(job)
	if isDone, err := d.observer.IsDone(job); isDone || err != nil {
		return err
	}
	if job.isTooLong {
		return d.observer.Finished(&Result{Job: job, Verdict: Failed, Reason: errLongLine.Error(), Exit: noExit, Began: time.Now()})
	}
	d.queue = append(d.queue, job)
	return nil
}

// startJobs starts queued jobs while workers have free slots.
func (d *dispatcher) startJobs(ctx context.Context) {
	limit := min(cmp.Or(d.cfg.Jobs, maxSlots), maxSlots)
	for len(d.queue) > 0 && d.running < limit {
		w := d.freeWorker()
		if w == nil {
			return
		}
		a := &attempt{Result: Result{Job: d.queue[0], Worker: w.peer}, worker: w, caps: w.caps}
		d.queue = slices.Delete(d.queue, 0, 1)
		w.running++
		d.running++
		go func() {
			a.run(ctx, d.mesh, &d.cfg)
			d.ended <- a
		}()
	}
}

// finishAttempt reports the result of an attempt, or requeues its job. A rejected job never
// started, so it is safe to requeue even if it is not idempotent.
func (d *dispatcher) finishAttempt(ctx context.Context, a *attempt) error {
	defer a.Output.Close()
	w := a.worker
	w.running--
	d.running--
	if a.Verdict == InDoubt {
		a.losses++
	}
	mayRetry := d.cfg.Idempotent && a.losses < maxLosses && ctx.Err() == nil
	switch {
	case a.rejection == rejectedByRoster:
		return a.err
	case a.rejection == rejectedGone:
		// If the worker was set up again since this attempt began, the rejection is out of date.
		if w.phase == ready && w.caps == a.caps {
			d.drop(w)
		}
	case a.rejection == rejectedBusy:
		d.handleBusy(w)
	case a.Verdict == InDoubt && mayRetry:
		d.observer.Notice(fmt.Sprintf("%s was lost; retrying job %d", w.label(), a.Number))
	default:
		if a.losses == maxLosses {
			a.Reason = fmt.Sprintf("%d workers were lost while running it", maxLosses)
		}
		w.isContended = false
		return d.observer.Finished(&a.Result)
	}
	d.requeue(a.Job)
	return nil
}

// requeue inserts a job by its number, so that the oldest job is always sent first.
func (d *dispatcher) requeue(job *Job) {
	at, _ := slices.BinarySearchFunc(d.queue, job.Number, func(j *Job, number int) int { return j.Number - number })
	d.queue = slices.Insert(d.queue, at, job)
}

// handleBusy backs off from a worker. If nothing else is running, the run would appear to hang, so
// the user is told once per worker.
func (d *dispatcher) handleBusy(w *worker) {
	w.markBusy()
	if d.running == 0 && !w.busyReported {
		w.busyReported = true
		d.observer.Notice(fmt.Sprintf("waiting for %s, which is busy", w.label()))
	}
}

// checkWorkers returns an error if jobs have waited for Config.Wait without a usable worker. A setup
// in progress extends the wait, because uploading a tree over a slow link can take much longer.
func (d *dispatcher) checkWorkers() error {
	isStarved := len(d.queue) > 0 && d.running == 0 && d.count(ready) == 0
	if !isStarved {
		d.starvedSince = time.Time{}
		return nil
	}
	if d.starvedSince.IsZero() {
		d.starvedSince = time.Now()
	}
	if time.Since(d.starvedSince) < d.cfg.Wait || d.count(settingUp) > 0 {
		return nil
	}
	return d.noWorkerError()
}
