package farm

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// maxEstimatedSlots limits the concurrent jobs on a node that does not advertise its capacity. It
	// is the default of service.Parallel.
	maxEstimatedSlots = 64
	// unusableRetryDelay is the time until the preparation of an unusable node is retried.
	unusableRetryDelay = 30 * time.Second
	// brokenRetryDelay is the time until a broken worker gets one job as a probe.
	brokenRetryDelay = time.Minute
	// contendedTime is how long other workers are preferred to one that has rejected a job.
	contendedTime = 10 * time.Second
	// maxReasons limits the nodes that are listed in an error.
	maxReasons = 5
)

// A phase is the state of a worker in the pool.
type phase int

const (
	preparing phase = iota // its preparation goroutine has not reported yet
	ready                  // it accepts jobs
	unusable               // its preparation failed, and is retried at retryAt
	excluded               // its setup command failed, which is not retried
)

// A worker is the dispatcher's record of a node that offers the service.
type worker struct {
	// These fields are shared with the goroutines of the preparation and the attempts.
	peer        zyre.Peer          // a snapshot from when it was discovered
	toKey       service.CallOption // pins calls to the key that it had then
	isSending   atomic.Bool        // files are being uploaded
	isSettingUp atomic.Bool        // the setup command is running
	sent        atomic.Int64       // bytes of the current upload

	// These fields belong to the dispatcher.
	release      context.CancelFunc // ends the preparation, which makes the node release the tree
	phase        phase
	caps         capabilities
	lastErr      error // why it gets no jobs; kept so that a repeated error is reported once
	retryAt      time.Time
	slots        int // advertised by a Worker; estimated for any other instance
	running      int
	strikes      int  // jobs whose command did not seem to start
	hasLaunched  bool // the command has started there at least once
	isPaused     bool // it gets no jobs until the next poll
	isStopping   bool // its node has announced its shutdown
	wasEverBusy  bool // it has rejected a job as busy
	busyReported bool // the user was told that it is busy

	rejectedAt time.Time // when it last rejected a job; zero once it has finished one
	probeAt    time.Time // when a broken worker may get one job; zero if that could make the job fail
}

// isContended reports whether the worker has recently been busy with the jobs of other callers.
func (w *worker) isContended() bool { return time.Since(w.rejectedAt) < contendedTime }

func (w *worker) label() string { return console.NameWithID(w.peer.Name, w.peer.ID) }

// options returns the call options that address only this node, and fail instead of waiting for it.
func (w *worker) options() []service.CallOption {
	return []service.CallOption{service.To(w.peer.ID), w.toKey, service.NoWait()}
}

func (w *worker) isFree() bool { return w.phase == ready && !w.isPaused && w.running < w.slots }

// raiseEstimate probes for more capacity on a node that does not advertise any, if all estimated slots
// are in use. Like a TCP congestion window, the estimate doubles until the first rejection and then
// grows by one.
func (w *worker) raiseEstimate() {
	if w.caps.isFarmWorker || w.running < w.slots {
		return
	}
	step := w.slots
	if w.wasEverBusy {
		step = 1
	}
	w.slots = min(w.slots+step, maxEstimatedSlots)
}

// markBusy records that the worker rejected a job, which must already be subtracted from running.
func (w *worker) markBusy() {
	w.isPaused = true
	w.wasEverBusy = true
	w.rejectedAt = time.Now()
	if !w.caps.isFarmWorker {
		w.slots = max(w.running, 1)
	}
}

// An update is a message to the dispatcher from the goroutine of a preparation or an attempt. Exactly
// one of notice, lines, settling, caps and err is set.
type update struct {
	worker   *worker
	notice   string        // a message for the user
	lines    *Lines        // output for the user
	settling *attempt      // it has received settlingMark
	caps     *capabilities // the worker is ready
	err      error         // the worker accepts no more jobs

	hasTeardownFailed bool // accompanies a notice
}

// refreshPool adds the nodes that now offer the service, drops those that no longer do, and
// retries failed preparations that are due.
func (d *dispatcher) refreshPool(ctx context.Context) {
	peers := map[zyre.ID]zyre.Peer{}
	for _, p := range d.cfg.Peers() {
		peers[p.ID] = p
	}
	for _, w := range slices.Clone(d.workers) {
		p, isHere := peers[w.peer.ID]
		delete(peers, w.peer.ID)
		switch {
		case !isHere:
			d.drop(w)
		case w.phase == unusable && time.Now().After(w.retryAt):
			d.prepare(ctx, w)
		case w.phase == ready:
			w.isPaused = p.State != zyre.Ready // A job for an unresponsive node would probably end in doubt.
			w.raiseEstimate()
		}
	}
	for _, p := range peers {
		key := console.KeyOf(d.mesh.Node(), p.Headers) // A peer with another key could take over the ID.
		w := &worker{peer: p, toKey: service.ToKey(key)}
		d.workers = append(d.workers, w)
		d.prepare(ctx, w)
	}
	d.noteStopping()
}

// noteStopping marks the workers that have announced their shutdown.
func (d *dispatcher) noteStopping() {
	stopping := map[zyre.ID]bool{}
	for _, p := range d.mesh.Node().PeersByGroup(naming.StoppingGroup) {
		stopping[p.ID] = true
	}
	for _, w := range d.workers {
		w.isStopping = stopping[w.peer.ID]
	}
}

func (d *dispatcher) prepare(ctx context.Context, w *worker) {
	w.phase = preparing
	ctx, cancel := context.WithCancel(ctx)
	w.release = cancel
	report := func(u update) {
		u.worker = w
		var obsolete <-chan struct{} // Messages for the user never are.
		if u.caps != nil || u.err != nil {
			obsolete = ctx.Done()
		}
		select {
		case d.updates <- u:
		case <-obsolete:
		}
	}
	d.preparations.Go(func() {
		defer cancel()
		s := preparation{mesh: d.mesh, cfg: &d.cfg, worker: w, report: report, waiting: d.waiting}
		if err := s.run(ctx); err != nil && ctx.Err() == nil {
			report(update{err: err})
		}
	})
}

// drop removes a worker from the pool. Its running jobs continue. If the node still offers the
// service, the next poll adds it again with a fresh preparation.
func (d *dispatcher) drop(w *worker) {
	w.release()
	d.workers = slices.DeleteFunc(d.workers, func(other *worker) bool { return other == w })
}

func (d *dispatcher) applyUpdate(u update) error {
	w := u.worker
	if u.hasTeardownFailed {
		d.failedTeardowns++
	}
	switch {
	case u.lines != nil:
		return d.observer.Output(u.lines)
	case u.settling != nil:
		d.beginSettling(u.settling)
	case u.caps != nil:
		d.markReady(w, *u.caps)
	case errors.Is(u.err, errLost):
		d.drop(w)
	case u.err != nil:
		if w.lastErr == nil || w.lastErr.Error() != u.err.Error() {
			d.observer.Notice(fmt.Sprintf("%s gets no jobs: %v", w.label(), u.err))
		}
		w.phase = unusable
		if errors.Is(u.err, errSetupFailed) {
			w.phase = excluded
		}
		w.lastErr = u.err
		w.retryAt = time.Now().Add(unusableRetryDelay)
	default:
		d.observer.Notice(u.notice)
	}
	return nil
}

func (d *dispatcher) markReady(w *worker, caps capabilities) {
	w.phase = ready
	w.caps = caps
	w.slots = max(caps.slots, 1)
	if w.slots > 1 && areAmbiguous(d.cfg.Return) {
		w.slots = 1
		d.observer.Notice(fmt.Sprintf("%s runs one job at a time, so that returned files are not mixed up; "+
			"to use its %d slots, put {job} or {slot} in every pattern of --return and --junit-from, not next to a *", w.label(), caps.slots))
	}
	if !d.hadWorker {
		d.hadWorker = true
		d.graceEnd = time.Now().Add(max(minGrace, time.Since(d.discoveredAt)))
	}
}

// count returns the number of workers in a phase.
func (d *dispatcher) count(p phase) (n int) {
	for _, w := range d.workers {
		if w.phase == p {
			n++
		}
	}
	return n
}

// noWorkerError explains why no node can run the jobs.
func (d *dispatcher) noWorkerError() error {
	var reasons []string
	for _, w := range d.workers[:min(len(d.workers), maxReasons)] {
		reasons = append(reasons, fmt.Sprintf("%s: %v", w.label(), w.lastErr))
	}
	switch {
	case len(reasons) > 0:
		return fmt.Errorf("waited %v: no node that offers %q can run the jobs (%s)", d.cfg.Wait, d.cfg.Service, strings.Join(reasons, "; "))
	case d.hadWorker:
		return fmt.Errorf("all workers were lost, and none appeared within --wait %v", d.cfg.Wait)
	case len(d.cfg.To) > 0:
		return fmt.Errorf("waited %v: none of the nodes that offer %q matches --to %s", d.cfg.Wait, d.cfg.Service, strings.Join(d.cfg.To, ","))
	}
	return fmt.Errorf("waited %v: no node accepts jobs for %q", d.cfg.Wait, d.cfg.Service)
}
