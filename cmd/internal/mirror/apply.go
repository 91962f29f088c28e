package mirror

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/tree"
)

const (
	// maxWrites is how many entries are changed concurrently, so that they share flushes.
	maxWrites = 192
	// maxReportedFailures limits the results of a round other than Stored. Its summary counts all.
	maxReportedFailures = 1000
)

// An applier performs a plan.
type applier struct {
	*Round
	session  *Session
	plan     *tree.Plan
	isReused map[tree.Digest]bool // the content that is copied to another name
	reported int                  // the last Report.Has

	mu           sync.Mutex
	pending      map[string]string   // guarded by mu, like all below and Round.summary; the next Session.pending
	results      []Result            // not reported yet
	created      []string            // empty directories
	readers      map[string]int      // for each copy, the puts that read it, and have not succeeded
	pinned       map[string]*os.File // the copies that are read after they have lost their names
	removed      map[*tree.Local]bool
	spent        map[string]tree.Removal // in the last try, the files that make room once no put reads them
	progressed   time.Time               // see noteProgress
	canceled     error                   // the cancellation that has ended a change, if any
	hasLeftovers bool                    // a copy that the source lacks stays for now
	isLastTry    bool                    // the deletions have been made
	again        []tree.Put              // those that may succeed after the deletions
}

// apply performs a plan for some entries of the source, and remembers in s what is left.
func (r *Round) apply(ctx context.Context, s *Session, plan *tree.Plan, source tree.Listing) error {
	a := &applier{
		Round: r, session: s, plan: plan, isReused: map[tree.Digest]bool{}, reported: r.summary.Had, pending: map[string]string{},
		readers: map[string]int{}, pinned: map[string]*os.File{}, removed: map[*tree.Local]bool{},
	}
	defer a.unpin()
	a.noteUnplanned(source)
	for _, e := range plan.Mark {
		a.end(e, r.Tree.MarkDir(e.Name))
	}
	for _, e := range plan.Restrict {
		a.end(e, r.Tree.SetDir(e, false))
	}
	filestore.Each(ctx, plan.Touch, maxWrites, func(pair tree.Pair) {
		if err := r.Tree.Touch(ctx, a.entry(pair.Entry), pair); err != nil {
			a.end(pair.Entry, err)
			a.hold(pair.Name)
		}
	})
	err := a.store(ctx)
	if err = cmp.Or(err, a.canceled); err == nil {
		a.removeSurplus(ctx)
		a.open(ctx)
		err = cmp.Or(ctx.Err(), a.canceled, r.Tree.Flush(a.created))
	}
	a.flushResults()
	if err != nil {
		if s.previous != nil { // Some of these may have the new content now, which the source could undo.
			for name := range r.changed {
				s.pending[name] = cmp.Or(a.pending[name], s.pending[name])
			}
		}
		return err
	}
	s.previous = r.Listing
	s.disks = r.Tree.Disks
	s.pending = a.pending
	if r.changed == nil {
		r.feeder.IsSettled = !a.hasLeftovers
		return r.record()
	}
	return nil
}

// entry converts an entry for the store.
func (a *applier) entry(e *tree.Entry) filemq.Entry {
	return a.Tree.Entry(e, func(dir string) *tree.Entry { return cmp.Or(a.plan.Dirs[dir], a.Listing.Get(dir)) })
}

// noteUnplanned records the outcomes of the entries for which the plan has no change.
func (a *applier) noteUnplanned(source tree.Listing) {
	for _, e := range source {
		if a.policy.IsDue(e.Name) {
			a.end(e, a.refusal(e))
		}
	}
	for _, pair := range a.plan.Blocked {
		a.end(pair.Entry, a.whyBlocked(pair))
	}
	for _, pair := range a.plan.Waiting {
		a.end(pair.Entry, errWaiting)
	}
	for _, name := range a.plan.Closed {
		a.pending[name] = ""
	}
	for _, l := range a.plan.Needed {
		a.keep(l.Name)
	}
}

var errWaiting = errors.New("it keeps changing")

// end records that an entry has failed, unless err is nil. Each reason is reported to the user once.
func (a *applier) end(e *tree.Entry, err error) {
	if err == nil {
		return
	}
	result := Result{Name: e.Name, Outcome: Failed, Reason: err.Error()}
	a.mu.Lock()
	switch isStale := errors.Is(err, filemq.ErrContent) || errors.Is(err, filemq.ErrChanged); {
	case errors.Is(err, context.Canceled): // The entry has not failed, but the round is incomplete.
		a.canceled = err
		a.mu.Unlock()
		return
	case errors.Is(err, errWaiting) || (isStale && e.Kind != tree.File):
		result = Result{Name: e.Name, Outcome: Waiting}
		a.summary.Waiting++
	case isStale:
		result = Result{Name: e.Name, Outcome: Changed}
		a.summary.Waiting++
	case errors.Is(err, filemq.ErrDeclined):
		result.Outcome = Declined
		a.summary.Declined++
	default:
		a.summary.Failed++
	}
	a.pending[e.Name] = result.Reason
	if len(a.pending) <= maxReportedFailures {
		a.results = append(a.results, result)
	}
	a.mu.Unlock()
	if result.Reason != "" && result.Reason != a.session.pending[e.Name] {
		out := a.Tree.Entry(e, nil)
		out.Deleted = a.Listing.Get(e.Name) == nil
		a.Tree.Keeper.Notify(filemq.Event{Kind: filemq.Failed, Entry: out, Reason: result.Reason, Err: err})
	}
}

// keepReporting reports the new results at intervals until stop is called, so that no write waits for the sender.
func (a *applier) keepReporting() (stop func()) {
	stopped := make(chan struct{})
	go func() {
		for {
			select {
			case <-time.After(progressInterval):
				a.flushResults()
			case stopped <- struct{}{}:
				return
			}
		}
	}()
	return func() { <-stopped }
}

func (a *applier) flushResults() {
	a.mu.Lock()
	results, has := a.results, a.summary.Had+a.summary.Sent
	a.results = nil
	a.mu.Unlock()
	for batch := range slices.Chunk(results, maxBatch) {
		a.Report(Report{Results: batch})
	}
	if has != a.reported {
		a.reported = has
		a.Report(Report{Has: has})
	}
}

// hold keeps the directories of a name from gaining permissions.
func (a *applier) hold(name string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.plan.Hold(name)
}

// keep leaves the removal of an entry to a later round.
func (a *applier) keep(name string) {
	a.hold(name)
	a.mu.Lock()
	defer a.mu.Unlock()
	a.pending[name] = ""
	a.hasLeftovers = true
}

// removeSurplus performs Plan.Delete, except for the copies whose content has not reached its new name.
func (a *applier) removeSurplus(ctx context.Context) {
	var unneeded []tree.Removal
	for _, r := range a.plan.Delete {
		if a.readers[r.Name] > 0 {
			a.keep(r.Name)
		} else {
			unneeded = append(unneeded, r)
		}
	}
	a.remove(ctx, unneeded)
}

// remove performs removals: the files concurrently, and then the directories in order.
func (a *applier) remove(ctx context.Context, all []tree.Removal) {
	remove := func(r tree.Removal) { a.removeOne(ctx, r) }
	filestore.Each(ctx, slices.DeleteFunc(slices.Clone(all), func(r tree.Removal) bool { return r.Kind == tree.Dir }), maxWrites, remove)
	filestore.Each(ctx, all, 1, remove)
}

// removeOne performs a removal, unless that has been tried.
func (a *applier) removeOne(ctx context.Context, r tree.Removal) {
	a.mu.Lock()
	isDone := a.removed[r.Local]
	a.removed[r.Local] = true
	a.mu.Unlock()
	if isDone {
		return
	}
	err := a.Tree.Remove(ctx, r)
	switch {
	case err == nil:
		a.noteRemoved(r)
	case errors.Is(err, fileguard.ErrChanged) || errors.Is(err, syscall.EXDEV): // No retry would remove it.
		a.hold(r.Name)
		if a.policy.MayName(r.Local) {
			a.mu.Lock()
			defer a.mu.Unlock()
			a.summary.warn("keeping %s, which the source lacks, because the copy was modified, or cannot be moved aside", a.Top, []string{r.Name})
		}
	case a.policy.MayName(r.Local):
		a.keep(r.Name)
		a.end(&r.Entry, err)
	default:
		a.keep(r.Name)
		if a.Listing.Get(r.Name) == nil && ctx.Err() == nil { // The sender must not learn the name.
			a.end(&tree.Entry{Kind: tree.Dir}, errNotMoved)
		}
	}
}

var errNotMoved = errors.New("cannot move a file of the user aside: see the permissions and the free space of the inbox")

// noteRemoved counts and reports a removal, if it was that of a delivered file.
func (a *applier) noteRemoved(r tree.Removal) {
	isCopy := r.Kind == tree.File && r.Owner != tree.User && !r.IsModified
	if isCopy && !a.isReused[r.Digest] {
		a.mu.Lock()
		a.summary.Deleted++
		a.mu.Unlock()
	}
	isEdit := r.Kind == tree.File && r.IsModified && r.Action == tree.SetAside
	if wasInstalled := r.Kind == tree.Gone && r.Digest != (tree.Digest{}); isCopy || isEdit || wasInstalled {
		a.Tree.Keeper.Notify(filemq.Event{Kind: filemq.Deleted, Entry: filemq.Entry{Path: a.Tree.Name(r.Name), Deleted: true}})
	}
}

// open gives directories their final permissions, except those that have kept something that was to go.
func (a *applier) open(ctx context.Context) {
	for _, pair := range a.plan.Open {
		switch {
		case a.changed != nil && !a.changed[pair.Name]:
		case a.plan.IsHeld[pair.Name] || ctx.Err() != nil:
			a.pending[pair.Name] = ""
		default:
			a.end(pair.Entry, a.Tree.SetDir(pair.Entry, true))
		}
	}
}
