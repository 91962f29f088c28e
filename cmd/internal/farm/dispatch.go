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

	"github.com/zyremesh/go-zyre/cmd/internal/farm/junit"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// pollInterval is how often the dispatcher refreshes its pool of workers and reports progress.
const pollInterval = 100 * time.Millisecond

// ErrInterrupted is returned by Run if its context is canceled before all jobs have finished.
var ErrInterrupted = errors.New("the run was interrupted")

// Config describes a run.
type Config struct {
	Options
	Service    string
	To         []string       // what Peers selects, for messages
	Jobs       int            // limit on concurrent jobs; zero for as many as the workers accept
	Idempotent bool           // retry the jobs of a worker that is lost or lacks a tool
	Retries    int            // further attempts for a job that does not pass
	FailFast   bool           // abort the run when a job has finally failed
	Remind     bool           // periodically send the Observer a notice of what is still running
	Live       bool           // pass each line of output to the Observer as it arrives
	Reports    tree.Patterns  // the patterns of Options.Return that select JUnit files
	Charsets   junit.Charsets // decodes those files; may be nil
	Estimate   Estimate       // if set, the slowest jobs start first
	Results    *returnDir     // receives the files of Options.Return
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
	// Output receives output as it is produced, with Config.Live. An error aborts the run.
	Output(*Lines) error
	// Notice receives a message for the user. It may contain untrusted text from peers.
	Notice(string)
	// Progress is called several times a second, and at the end.
	Progress(Status)
}

// A dispatcher assigns jobs to workers. Only the goroutine of Run uses it.
type dispatcher struct {
	mesh     *service.Mesh
	cfg      Config
	observer Observer

	input    *input
	hasMore  bool   // the input channel has not been closed yet
	queue    []*Job // jobs to retry and the next new job, in order of admission
	admitted int    // jobs that were queued
	running  map[*attempt]bool
	ended    chan *attempt

	settling   map[*attempt]time.Time // the running attempts that no longer hold a slot, and since when
	unreported []turn                 // in the order in which their commands ended

	// waiting outlasts the context of the run, so that teardowns can be awaited after an interrupt.
	waiting         context.Context
	stopWaiting     context.CancelCauseFunc
	failedTeardowns int

	firstFailure int // the number of the first job that did not pass, or zero
	remindedAt   time.Time

	workers      []*worker // the pool
	updates      chan update
	preparations sync.WaitGroup
	hadWorker    bool      // a worker was ready at some point
	hasLaunched  bool      // the command has started on some worker
	discoveredAt time.Time // zero until the first node was discovered
	graceEnd     time.Time // until when jobs are reserved for workers that are still preparing
	starvedSince time.Time // since when jobs have waited without a usable worker; otherwise zero
}

// Run makes one call for each line of jobs, and returns when every job has a result. A failed job is
// reported to o, and is not an error of Run. If Run aborts, the running jobs get the verdict Stopped.
func Run(ctx context.Context, m *service.Mesh, cfg Config, jobs io.Reader, o Observer) error {
	running, stop := context.WithCancel(ctx)
	defer stop()
	d := &dispatcher{mesh: m, cfg: cfg, observer: o, hasMore: true, ended: make(chan *attempt), updates: make(chan update)}
	d.running = map[*attempt]bool{}
	d.settling = map[*attempt]time.Time{}
	d.remindedAt = time.Now()
	d.waiting, d.stopWaiting = context.WithCancelCause(context.WithoutCancel(ctx))
	defer d.stopWaiting(nil)
	defer d.watchSecondSignal(ctx)()
	d.input = readInput(running, jobs)
	if cfg.Estimate != nil {
		d.input.jobs = slowestFirst(d.input.jobs, cfg.Estimate)
	}
	err := d.run(running)
	leftEarly := err == nil && !d.isFinished()
	wasCutShort := leftEarly || errors.Is(err, ctx.Err())
	if ctx.Err() != nil && wasCutShort {
		err = ErrInterrupted
	}
	stop()
	// Even after an error, every job that may have run is reported, and the workers clean up.
	drainErr := d.drain(running)
	reportErr := d.reportInOrder()
	cleanupErr := d.awaitPreparations(ctx)
	err = cmp.Or(err, drainErr, reportErr, cleanupErr)
	o.Progress(d.status())
	if cfg.Results != nil && d.admitted > 0 && err == nil {
		d.warnUnmatched()
	}
	return cmp.Or(err, d.inputErr(), d.teardownErr())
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
	if d.hasMore || len(d.queue) > 0 || len(d.running) > 0 {
		return false
	}
	// Cancellation also closes the input channel, but then lines remain unread.
	return d.input.reachedEOF.Load() || d.input.err != nil
}

// run is the event loop.
func (d *dispatcher) run(ctx context.Context) (err error) {
	tick := time.Tick(pollInterval)
	for err == nil && ctx.Err() == nil && !d.isFinished() {
		if d.cfg.FailFast && d.firstFailure != 0 {
			return fmt.Errorf("--fail-fast stopped the run, because job %d did not pass", d.firstFailure)
		}
		if d.discoveredAt.IsZero() && len(d.queue) > 0 {
			if err := d.cfg.Discover(ctx); err != nil {
				return err
			}
			d.discoveredAt = time.Now()
			d.refreshPool(ctx)
		}
		d.startJobs(ctx)
		var next <-chan *Job // nil while jobs are queued, which applies backpressure to the input
		if d.wantsInput() {
			next = d.input.jobs
		}
		select {
		case job := <-next:
			err = d.admit(job)
		case a := <-d.ended:
			err = d.finishAttempt(ctx, a)
		case u := <-d.updates:
			err = d.applyUpdate(u)
		case <-tick:
			if !d.discoveredAt.IsZero() {
				d.refreshPool(ctx)
			}
			d.observer.Progress(d.status())
			d.remind()
			if err = d.reportInOrder(); err == nil {
				err = cmp.Or(d.reportStranded(), d.checkWorkers())
			}
		case <-ctx.Done():
		}
	}
	return err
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
	if job.invalid != nil {
		return d.conclude(&attempt{Job: job, Verdict: Failed, Reason: job.invalid.Error(), Exit: noExit, Began: time.Now()})
	}
	d.admitted++
	job.rank = d.admitted
	d.queue = append(d.queue, job)
	return nil
}

// wantsInput reports whether to admit another job. Retries may be waiting for particular workers, so
// a few of them must not keep the other workers idle.
func (d *dispatcher) wantsInput() bool {
	isNew := func(job *Job) bool { return len(job.failures) == 0 }
	return d.hasMore && len(d.queue) <= len(d.workers) && !slices.ContainsFunc(d.queue, isNew)
}

// startJobs starts the queued jobs for which a worker has a free slot.
func (d *dispatcher) startJobs(ctx context.Context) {
	if d.cfg.FailFast && d.isFailureSettling() {
		return
	}
	limit := min(cmp.Or(d.cfg.Jobs, maxSlots), maxSlots) + min(len(d.settling), maxSettling)
	for i := 0; i < len(d.queue) && len(d.running) < limit; {
		w := d.freeWorker(d.queue[i])
		if w == nil {
			i++
			continue
		}
		a := newAttempt(d.queue[i], w, w.caps, Options{Env: d.cfg.Env, Return: d.cfg.Return})
		a.live = newLineSplitter(&d.cfg, Lines{Job: a.Job, Worker: w.peer}, func(u update) { d.updates <- u })
		a.settle = func() { d.updates <- update{settling: a} }
		a.settling = make(chan struct{})
		a.settlesError = d.cfg.Idempotent || a.retries >= d.cfg.Retries // Any other failure is retried anyway, and without a delay.
		d.queue = slices.Delete(d.queue, i, i+1)
		w.running++
		d.running[a] = true
		go func() {
			a.run(ctx, d.mesh, &d.cfg)
			d.ended <- a
		}()
	}
}

// finishAttempt reports the result of an attempt, or requeues its job.
func (d *dispatcher) finishAttempt(ctx context.Context, a *attempt) error {
	if _, wasSettling := d.settling[a]; !wasSettling {
		a.worker.running--
	}
	delete(d.settling, a)
	delete(d.running, a)
	if a.rejection != notRejected {
		return d.handleRejection(a)
	}
	a.worker.rejectedAt = time.Time{}
	a.mustMove = false
	a.wasRerun = a.losses > 0
	d.judgeWorker(a)
	d.readReports(a)
	if a.Verdict == OK || ctx.Err() != nil {
		return d.conclude(a)
	}
	return d.handleFailure(a)
}

// handleRejection requeues a job that never started, which is safe even if it is not idempotent.
func (d *dispatcher) handleRejection(a *attempt) error {
	a.Output.Close()
	d.requeue(a.Job)
	switch w := a.worker; a.rejection {
	case rejectedByRoster:
		return a.err
	case rejectedBusy:
		d.handleBusy(w)
	case rejectedGone:
		// If the worker was prepared again since this attempt began, the rejection is out of date.
		if w.phase == ready && w.caps == a.caps {
			d.drop(w)
		}
	}
	return nil
}

// requeue inserts a job by its rank, so that the oldest job is always sent first.
func (d *dispatcher) requeue(job *Job) {
	at, _ := slices.BinarySearchFunc(d.queue, job.rank, func(j *Job, rank int) int { return j.rank - rank })
	d.queue = order.Insert(d.queue, at, job)
}

// handleBusy backs off from a worker. If nothing else is running, the run would appear to hang, so
// the user is told once per worker.
func (d *dispatcher) handleBusy(w *worker) {
	w.markBusy()
	if len(d.running) == 0 && !w.busyReported {
		w.busyReported = true
		d.observer.Notice(fmt.Sprintf("waiting for %s, which is busy", w.label()))
	}
}

// checkWorkers returns an error if jobs have waited for Config.Wait without a usable worker. A preparation
// in progress extends the wait, because uploading a tree over a slow link can take much longer.
func (d *dispatcher) checkWorkers() error {
	isStarved := len(d.queue) > 0 && len(d.running) == 0 && !d.isDiscovering() && !slices.ContainsFunc(d.workers, d.isUsable)
	if !isStarved {
		d.starvedSince = time.Time{}
		return nil
	}
	if d.starvedSince.IsZero() {
		d.starvedSince = time.Now()
	}
	if time.Since(d.starvedSince) < d.cfg.Wait || d.count(preparing) > 0 {
		return nil
	}
	return d.noWorkerError()
}
