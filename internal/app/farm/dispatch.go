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
	// lookEvery is the time between two looks at the nodes that offer the service.
	lookEvery = 100 * time.Millisecond
	// maxLosses is how many workers a job may lose. After that, the job itself is the likely cause.
	maxLosses = 5
)

// ErrInterrupted is returned by Run if its context has ended.
var ErrInterrupted = errors.New("the run was interrupted")

// Config describes a run.
type Config struct {
	Service    string
	Jobs       int            // at once; zero for as many as the workers take
	Idempotent bool           // the job of a lost worker runs again
	Tree       *tree.Snapshot // if set, jobs run in a copy of it
	Timeout    time.Duration  // for each job; zero for none
	Wait       time.Duration  // for which a job waits while there is no worker

	// Meet waits for the first node. It is not called if there is nothing to do.
	Meet func(context.Context) error
	// Peers returns the nodes that may get jobs now.
	Peers func() []zyre.Peer
}

// An Observer follows a run. Run calls one method at a time, and starts no job meanwhile.
type Observer interface {
	// IsDone reports whether an earlier run has done a job, so that this one skips it.
	IsDone(*Job) (bool, error)
	// Finished takes the result of a job, and must not keep its output. An error ends the run.
	Finished(*Result) error
	// Notice takes a remark for the user, which may contain text of peers.
	Notice(string)
	// Progress is called several times a second, and at the end.
	Progress(Status)
}

// Status is the state of a run.
type Status struct {
	Read    int  // jobs that the input has had so far
	HasAll  bool // the input has ended
	Running int
	Workers int   // that take jobs
	Sending int   // nodes that are getting files
	Sent    int64 // bytes that have reached these
}

// A dispatcher gives jobs to workers. One goroutine owns it.
type dispatcher struct {
	mesh     *service.Mesh
	cfg      Config
	observer Observer

	input   *input
	hasMore bool   // the input may have more jobs
	queue   []*Job // the next job of the input, and those that must be sent again
	running int
	ended   chan *attempt

	workers    []*worker
	news       chan news
	joiners    sync.WaitGroup
	hadWorker  bool
	needySince time.Time // when jobs began to wait without a worker; zero if they don't
}

// Run makes a call for each line of jobs, and returns when all have a result. A job that fails is
// no error of Run. After an error, the jobs that were running have the verdict Stopped.
func Run(ctx context.Context, m *service.Mesh, cfg Config, jobs io.Reader, o Observer) error {
	running, stop := context.WithCancel(ctx)
	defer stop()
	d := &dispatcher{mesh: m, cfg: cfg, observer: o, hasMore: true, ended: make(chan *attempt), news: make(chan news)}
	d.input = readInput(running, jobs)
	err := d.run(running)
	if ctx.Err() != nil && (err == nil && !d.isFinished() || errors.Is(err, ctx.Err())) {
		err = ErrInterrupted
	}
	stop()
	for d.running > 0 {
		err = cmp.Or(err, d.settle(running, <-d.ended))
	}
	d.joiners.Wait()
	for _, job := range d.queue {
		if job.losses > 0 {
			lost := &Result{Job: job, Verdict: InDoubt, Why: "its worker was lost, and no other has taken it", Exit: noExit}
			err = cmp.Or(err, o.Finished(lost))
		}
	}
	o.Progress(d.status())
	return cmp.Or(err, d.inputErr())
}

// inputErr returns the error that has ended the input.
func (d *dispatcher) inputErr() error {
	if d.hasMore {
		return nil
	}
	return d.input.err
}

func (d *dispatcher) isFinished() bool {
	return !d.hasMore && len(d.queue) == 0 && d.running == 0 && (d.input.ended.Load() || d.input.err != nil)
}

func (d *dispatcher) run(ctx context.Context) (err error) {
	ticker := time.NewTicker(lookEvery)
	defer ticker.Stop()
	hasMet := false
	for err == nil && ctx.Err() == nil && !d.isFinished() {
		if !hasMet && len(d.queue) > 0 {
			hasMet = true
			if err := d.cfg.Meet(ctx); err != nil {
				return err
			}
			d.look(ctx)
		}
		d.startJobs(ctx)
		var next <-chan *Job
		if d.hasMore && len(d.queue) == 0 {
			next = d.input.jobs
		}
		select {
		case job := <-next:
			err = d.admit(job)
		case a := <-d.ended:
			err = d.settle(ctx, a)
		case n := <-d.news:
			d.hear(n)
		case <-ticker.C:
			if hasMet {
				d.look(ctx)
			}
			d.observer.Progress(d.status())
			err = d.checkWorkers()
		case <-ctx.Done():
		}
	}
	return err
}

func (d *dispatcher) status() Status {
	hasAll := d.input.ended.Load() // before the count, which is then final
	s := Status{Read: int(d.input.count.Load()), HasAll: hasAll, Running: d.running, Workers: d.count(ready)}
	for _, w := range d.workers {
		if w.isSending.Load() {
			s.Sending++
			s.Sent += w.sent.Load()
		}
	}
	return s
}

// admit takes a job from the input, or nil at its end.
func (d *dispatcher) admit(job *Job) error {
	if job == nil {
		d.hasMore = false
		return nil
	}
	d.input.taken(job)
	if isDone, err := d.observer.IsDone(job); isDone || err != nil {
		return err
	}
	if job.isTooLong {
		return d.observer.Finished(&Result{Job: job, Verdict: Failed, Why: errLongLine.Error(), Exit: noExit, Began: time.Now()})
	}
	d.queue = append(d.queue, job)
	return nil
}

func (d *dispatcher) startJobs(ctx context.Context) {
	for len(d.queue) > 0 && d.running < min(cmp.Or(d.cfg.Jobs, maxSlots), maxSlots) {
		w := d.freeWorker()
		if w == nil {
			return
		}
		a := &attempt{Result: Result{Job: d.queue[0], Worker: w.peer}, worker: w, terms: w.terms}
		d.queue = slices.Delete(d.queue, 0, 1)
		w.running++
		d.running++
		go func() {
			a.run(ctx, d.mesh, &d.cfg)
			d.ended <- a
		}()
	}
}

// settle handles the end of an attempt.
func (d *dispatcher) settle(ctx context.Context, a *attempt) error {
	defer a.Output.Close()
	w := a.worker
	w.running--
	d.running--
	if a.Verdict == InDoubt {
		a.losses++
	}
	switch {
	case a.refusal == refusedByRoster:
		return a.err
	case a.refusal == refusedAsGone:
		if w.phase == ready && w.terms == a.terms {
			d.drop(w)
		}
	case a.refusal == refusedAsBusy:
		d.refusedAsBusy(w)
	case a.Verdict == InDoubt && d.cfg.Idempotent && a.losses < maxLosses && ctx.Err() == nil:
		d.observer.Notice(fmt.Sprintf("%s was lost, so job %d runs again", w.label(), a.Number))
	default:
		if a.losses == maxLosses {
			a.Why = fmt.Sprintf("%d workers were lost while they had it", maxLosses)
		}
		w.crowded = false
		return d.observer.Finished(&a.Result)
	}
	at, _ := slices.BinarySearchFunc(d.queue, a.Number, func(j *Job, number int) int { return j.Number - number })
	d.queue = slices.Insert(d.queue, at, a.Job)
	return nil
}

func (d *dispatcher) refusedAsBusy(w *worker) {
	w.noteBusy()
	if d.running == 0 && !w.noticed {
		w.noticed = true
		d.observer.Notice(fmt.Sprintf("waiting for %s, which is busy", w.label()))
	}
}

// checkWorkers returns an error if jobs have waited for too long without a worker.
func (d *dispatcher) checkWorkers() error {
	if len(d.queue) == 0 || d.running > 0 || d.count(ready) > 0 {
		d.needySince = time.Time{}
		return nil
	}
	if d.needySince.IsZero() {
		d.needySince = time.Now()
	}
	if time.Since(d.needySince) < d.cfg.Wait || d.count(joining) > 0 {
		return nil
	}
	return d.errNoWorker()
}
