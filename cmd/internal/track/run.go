package track

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/mirror"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/tree"
)

const (
	// finishTime is how long copying continues after a run has been told to end, and how long it waits for files that
	// keep changing.
	finishTime = 5 * time.Second
	// finishPoll is the pause between its attempts to copy those.
	finishPoll = 200 * time.Millisecond
)

// A trackRun performs the rounds of a Mirror for as long as both of its directories stay in place.
type trackRun struct {
	*Mirror
	src   *trackedSource
	dst   *trackedCopy
	lines chan<- string // for standard output
	// startClock starts Limit, unless it is running.
	startClock func()

	session mirror.Session
	copied  *mirror.Snapshot // what the last finished round has copied
	missing map[string]bool  // the names that have failed in it, and those that have been changing in all rounds
	notices mirror.Notices
	deleted int

	// These stand in for the ID of a source that has none.
	listed   tree.Listing    // that of the last round
	vanished map[string]bool // the names that have left it, while their copies remain
}

// run copies until ctx is done. A finite run then takes up to finishTime to complete the copy, unless moved is done.
func (r *trackRun) run(ctx, moved context.Context) error {
	rounds := ctx
	if r.isFinite() {
		var cancel context.CancelFunc
		rounds, cancel = context.WithCancel(moved)
		defer cancel()
		defer context.AfterFunc(ctx, func() { time.AfterFunc(finishTime, cancel) })()
	}
	if !r.Once {
		if err := r.follow(ctx, rounds); err != nil || !r.isFinite() {
			return err
		}
	}
	err := r.finish(rounds)
	if r.Prune && moved.Err() == nil {
		r.lines <- "deleted " + console.Count(r.deleted, "file")
	}
	return err
}

// follow copies each change until ctx is done. rounds cancels the one that is running then.
func (r *trackRun) follow(ctx, rounds context.Context) (refusal error) {
	ctx, cancel := context.WithCancel(ctx)
	var latest atomic.Pointer[mirror.Snapshot]
	changed := make(chan struct{}, 1)
	var scanner sync.WaitGroup
	defer scanner.Wait()
	defer cancel()
	scanner.Go(func() {
		wasPaused := false
		for snapshot, err := range r.src.Follow(ctx) {
			r.src.report(r.src.skipped)
			if err != nil && !r.src.isMoved() {
				r.startClock()
				r.src.Log.Warn("copying and deletions are paused", "error", err)
			} else if err == nil && wasPaused {
				r.src.Log.Warn("copying has resumed")
			}
			wasPaused = err != nil
			latest.Store(snapshot)
			clock.Wake(changed)
		}
	})
	mirror.Repeat(ctx, changed, func(isAudit bool) bool {
		if isAudit {
			r.notices.BeginAudit()
		}
		snapshot := latest.Load()
		if snapshot == nil {
			return true
		}
		summary, err := r.round(rounds, snapshot, isAudit)
		switch {
		case errors.Is(err, mirror.ErrOtherSource):
			refusal = err
			cancel()
		case err != nil && rounds.Err() == nil && !errors.Is(err, filestore.ErrMoved) && r.notices.IsNew(err.Error()):
			r.src.Log.Warn("copying and deletions are paused", "error", err)
		}
		return err == nil && summary.IsComplete()
	})
	return refusal
}

// finish returns nil once the copy has every file, at least as new as when the run started.
func (r *trackRun) finish(ctx context.Context) error {
	fewest, progressed := math.MaxInt, time.Now()
	for {
		snapshot, err := r.src.Scan(ctx)
		r.src.report(r.src.skipped)
		var summary *mirror.Summary
		if err == nil {
			summary, err = r.round(ctx, snapshot, false)
		}
		switch {
		case err != nil && ctx.Err() != nil:
			return r.checkStopped(snapshot)
		case err != nil:
			return err
		case len(r.missing) < fewest:
			fewest = len(r.missing)
			progressed = time.Now()
		}
		isSettled := summary.Waiting+len(snapshot.Replaced) == 0 || len(r.missing) == 0
		if isSettled || time.Since(progressed) > finishTime || clock.Sleep(ctx, finishPoll) != nil {
			return r.checkCopied()
		}
	}
}

// checkStopped returns the result of a run that has ended during the round for a snapshot or, if that is nil, during a scan.
func (r *trackRun) checkStopped(snapshot *mirror.Snapshot) error {
	var names []string
	for _, e := range cmp.Or(snapshot, &mirror.Snapshot{}).Listing {
		if e.Kind.HasContent() && (r.isOutdated(e.Name) || r.isNew(e)) && !r.dst.store.Receipts.Get(e.Name).Covers(e.Digest) {
			names = append(names, e.Name)
		}
	}
	if len(names) == 0 && r.copied != nil {
		return r.checkCopied()
	}
	advice := "run the command again to resume"
	if r.Limit > 0 {
		advice = "run the command again with a longer --for to resume"
	}
	return fmt.Errorf("stopped before %s had %s; %s", r.Dest, cmp.Or(console.Escape(transfer.ShortList(names)), "every change of "+r.Source), advice)
}

// checkCopied returns an error that lists the files that are missing after the last round.
func (r *trackRun) checkCopied() error {
	names := r.src.uncopied(r.copied)
	for name := range r.missing {
		names = append(names, cmp.Or(name, "."))
	}
	if len(names) == 0 {
		return nil
	}
	slices.Sort(names)
	return fmt.Errorf("could not copy %s to %s: %s; see the FAILED lines and warnings for the reasons, correct them, and run the command again",
		console.Count(len(names), "file"), r.Dest, console.Escape(transfer.ShortList(names)))
}

// round makes the copy equal to a snapshot.
func (r *trackRun) round(ctx context.Context, snapshot *mirror.Snapshot, isAudit bool) (*mirror.Summary, error) {
	if r.src.isMoved() { // The snapshot may be that of another disk.
		return nil, filestore.ErrMoved
	}
	defer r.startClock()
	wasCopied := func(name string) bool { return r.copied != nil && r.copied.Listing.Get(name) != nil }
	t := &filestore.Tree{
		Store: r.dst.store.Store, Receipts: r.dst.store.Receipts, Keeper: r.dst, DirOwner: fileguard.AnyOwner, Tag: r.src.tag, Disks: snapshot.Disks,
		Policy:    tree.Policy{Exact: r.Exact, InTheWay: tree.Rename, HasTimes: r.Archive, HasGroups: disk.HasModes, Growth: tree.Anything},
		IsSenders: true, WasSeen: r.src.wasSeen,
	}
	if r.src.tag == "" {
		t.WasSeen = r.noteVanished(snapshot.Listing)
	}
	if r.Adopt {
		t.Adopt = func(bool) error {
			r.startClock()
			return nil
		}
	}
	r.dst.tree = t
	var unstored []mirror.Result
	round := mirror.Round{
		Request: &mirror.Request{Source: transfer.PathTag(r.Source), Excludes: r.src.Exclude, Bare: snapshot.Bare, IsAudit: isAudit},
		Tree:    t, Listing: snapshot.Listing, Origin: snapshot.Read, IsPlain: !r.Prune,
		Previous: func(name string) bool { return r.Adopt || r.src.previous[name] || wasCopied(name) },
		Report: func(news mirror.Report) {
			for _, result := range news.Results {
				if result.Outcome == mirror.Changed {
					r.src.Doubt(result.Name)
				}
				if result.Outcome != mirror.Stored {
					unstored = append(unstored, result)
				}
			}
		},
	}
	summary, err := round.Run(ctx, &r.session)
	if errors.Is(err, mirror.ErrOtherSource) {
		err = fmt.Errorf("nothing was changed in %s, because %w: choose another destination, or take it over with --adopt", r.Dest, err)
	}
	if err != nil {
		return nil, err
	}
	if r.Adopt && r.copied == nil {
		r.lines <- "adopted " + console.Count(summary.Adopted, "file")
	}
	r.missing = r.findMissing(snapshot, summary, unstored)
	r.copied = snapshot
	r.deleted += summary.Deleted
	for _, text := range summary.Warnings {
		if r.notices.IsNew(text) {
			r.src.Log.Warn(text)
		}
	}
	return summary, nil
}

// noteVanished returns the filestore.Tree.WasSeen for a round that copies a listing.
func (r *trackRun) noteVanished(next tree.Listing) func(name string) bool {
	if r.vanished == nil {
		r.vanished = map[string]bool{}
	}
	for _, name := range tree.Changes(r.listed, next) {
		if next.Get(name) == nil {
			r.vanished[name] = true
		}
	}
	r.listed = next
	maps.DeleteFunc(r.vanished, func(name string, _ bool) bool { return r.dst.Owner(name) != tree.Own })
	return func(name string) bool { return r.vanished[name] }
}

// findMissing returns the next value of r.missing after a round.
func (r *trackRun) findMissing(snapshot *mirror.Snapshot, summary *mirror.Summary, unstored []mirror.Result) map[string]bool {
	missing := map[string]bool{}
	if len(unstored) < summary.Failed+summary.Waiting { // A round names only the first ones.
		missing[""] = true
	}
	for _, name := range snapshot.Replaced {
		unstored = append(unstored, mirror.Result{Name: name, Outcome: mirror.Waiting})
	}
	for _, result := range unstored {
		isChanging := result.Outcome == mirror.Waiting || result.Outcome == mirror.Changed
		if !isChanging || r.isOutdated(result.Name) {
			missing[result.Name] = true
		}
	}
	return missing
}

// isOutdated reports whether the copy may lack a file, or have an older version than the source had at the start.
func (r *trackRun) isOutdated(name string) bool {
	for ; r.copied != nil; name = tree.Parent(name) {
		e := r.copied.Listing.Get(name)
		isUnseen := e != nil && e.Kind == tree.Unknown && !slices.Contains(r.copied.Replaced, name)
		if isMissing := r.missing[name] || isUnseen; isMissing || name == "" {
			return isMissing
		}
	}
	return true
}

// isNew reports whether a file has settled with other content than it had in the last round.
func (r *trackRun) isNew(e *tree.Entry) bool {
	last := r.copied.Listing.Get(e.Name)
	return e.Kind == tree.File && (last == nil || last.Digest != e.Digest)
}
