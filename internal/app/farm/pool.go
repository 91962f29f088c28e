package farm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// maxGuessed bounds the jobs at a node that does not say how many it takes. It is the default
	// of service.Parallel.
	maxGuessed = 64
	// unfitTime is how long a node that cannot take jobs is left alone.
	unfitTime = 30 * time.Second
	// maxReasons bounds the nodes that an error names.
	maxReasons = 5
)

type phase int

const (
	joining phase = iota
	ready
	unfit
)

// A worker is a node that offers the service, as the dispatcher sees it. Other goroutines use
// only the first group of fields.
type worker struct {
	peer      zyre.Peer // as it was found
	toKey     service.CallOption
	isSending atomic.Bool
	sent      atomic.Int64 // bytes of files

	leave   context.CancelFunc // ends its joiner
	phase   phase
	terms   terms
	why     error     // it is unfit, or was before it joined again
	retryAt time.Time // if it is unfit
	slots   int       // a guess, unless it takes jobs
	running int
	rests   bool // it gets no job before the next look
	refused bool // it has been busy
	crowded bool // it has refused a job since it last finished one
	noticed bool // the user knows that other callers use it
}

func (w *worker) label() string { return console.NameWithID(w.peer.Name, w.peer.ID) }

// options returns the options of a call to this node alone.
func (w *worker) options() []service.CallOption {
	return []service.CallOption{service.To(w.peer.ID), w.toKey, service.NoWait()}
}

func (w *worker) isFree() bool { return w.phase == ready && !w.rests && w.running < w.slots }

// guessMore raises the guess for a node that has taken all its jobs: quickly until it refuses one.
func (w *worker) guessMore() {
	if w.terms.takesJobs || w.running < w.slots {
		return
	}
	step := w.slots
	if w.refused {
		step = 1
	}
	w.slots = min(w.slots+step, maxGuessed)
}

// noteBusy handles a refusal. The job no longer counts as running.
func (w *worker) noteBusy() {
	w.rests = true
	w.refused = true
	w.crowded = true
	if !w.terms.takesJobs {
		w.slots = max(w.running, 1)
	}
}

// News is what a joiner tells about its worker. One field besides that is set.
type news struct {
	worker *worker
	notice string
	terms  *terms // it is ready
	err    error  // it takes no more jobs
}

// look compares the workers with the nodes that offer the service now.
func (d *dispatcher) look(ctx context.Context) {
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
		case w.phase == unfit && time.Now().After(w.retryAt):
			d.startJoiner(ctx, w)
		case w.phase == ready:
			w.rests = p.State != zyre.Ready // A job for a silent node would likely end in doubt.
			w.guessMore()
		}
	}
	for _, p := range peers {
		key := console.KeyOf(d.mesh.Node(), p.Headers) // The ID may pass to another key.
		w := &worker{peer: p, toKey: service.ToKey(key)}
		d.workers = append(d.workers, w)
		d.startJoiner(ctx, w)
	}
}

func (d *dispatcher) startJoiner(ctx context.Context, w *worker) {
	w.phase = joining
	ctx, leave := context.WithCancel(ctx)
	w.leave = leave
	tell := func(n news) {
		n.worker = w
		select {
		case d.news <- n:
		case <-ctx.Done():
		}
	}
	d.joiners.Go(func() {
		defer leave()
		j := joiner{mesh: d.mesh, cfg: &d.cfg, worker: w, tell: tell}
		if err := j.join(ctx); err != nil && ctx.Err() == nil {
			tell(news{err: err})
		}
	})
}

// drop forgets a worker. Its jobs continue, and the next look finds it again if it is still there.
func (d *dispatcher) drop(w *worker) {
	w.leave()
	d.workers = slices.DeleteFunc(d.workers, func(other *worker) bool { return other == w })
}

func (d *dispatcher) hear(n news) {
	w := n.worker
	switch {
	case n.terms != nil:
		w.phase = ready
		w.terms = *n.terms
		w.slots = max(n.terms.slots, 1)
		d.hadWorker = true
	case errors.Is(n.err, errLost):
		d.drop(w)
	case n.err != nil:
		if w.why == nil || w.why.Error() != n.err.Error() {
			d.observer.Notice(fmt.Sprintf("%s gets no jobs: %v", w.label(), n.err))
		}
		w.phase = unfit
		w.why = n.err
		w.retryAt = time.Now().Add(unfitTime)
	default:
		d.observer.Notice(n.notice)
	}
}

// freeWorker returns the best worker for the next job, or nil.
func (d *dispatcher) freeWorker() (best *worker) {
	for _, w := range d.workers {
		if !w.isFree() {
			continue
		}
		if best == nil || cmp.Or(lookup.FalseFirst(w.crowded, best.crowded), w.running-best.running) < 0 {
			best = w
		}
	}
	return best
}

func (d *dispatcher) count(p phase) (n int) {
	for _, w := range d.workers {
		if w.phase == p {
			n++
		}
	}
	return n
}

// errNoWorker says why no node is left for the jobs.
func (d *dispatcher) errNoWorker() error {
	var reasons []string
	for _, w := range d.workers[:min(len(d.workers), maxReasons)] {
		reasons = append(reasons, fmt.Sprintf("%s: %v", w.label(), w.why))
	}
	switch {
	case len(reasons) > 0:
		return fmt.Errorf("waited %v: no node that offers %q can take the jobs (%s)", d.cfg.Wait, d.cfg.Service, strings.Join(reasons, "; "))
	case d.hadWorker:
		return fmt.Errorf("all workers were lost, and none came within --wait %v", d.cfg.Wait)
	}
	return fmt.Errorf("waited %v: no node takes jobs of %q", d.cfg.Wait, d.cfg.Service)
}
