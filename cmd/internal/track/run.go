package track

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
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

	session  mirror.Session
	copied   *mirror.Snapshot // of the last round that has ended
	missing  []string         // the names that it has left different
	warnings []string         // those of the last round that has examined everything, and all since
	deleted  int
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

// follow copies each change until ctx is done. rounds ends the one that is running then.
func (r *trackRun) follow(ctx, rounds context.Context) (refusal error) {
	ctx, cancel := context.WithCancel(ctx)
	var latest atomic.Pointer[mirror.Snapshot]
	changed := make(chan struct{}, 1)
	var scanner sync.WaitGroup
	defer scanner.Wait()
	defer cancel()
	scanner.Go(func() {
		for snapshot, err := range r.src.Follow(ctx) {
			if r.src.report(r.src.skipped); err != nil && !r.src.isMoved() {
				r.src.Log.Warn("copying and deletions are paused", "error", err)
			}
			latest.Store(snapshot)
			clock.Wake(changed)
		}
	})
	problem := ""
	mirror.Repeat(ctx, changed, func(isAudit bool) bool {
		snapshot := latest.Load()
		if snapshot == nil {
			return true
		}
		summary, err := r.round(rounds, snapshot, isAudit)
		switch {
		case errors.Is(err, mirror.ErrOtherSource):
			refusal = err
			cancel()
		case err != nil && rounds.Err() == nil && err.Error() != problem && !errors.Is(err, filestore.ErrMoved):
			r.src.Log.Warn("copying and deletions are paused", "error", err)
		}
		problem = fmt.Sprint(err)
		return err == nil && summary.IsComplete()
	})
	return refusal
}

// finish returns nil once the copy has every file, at least as new as when the run started.
func (r *trackRun) finish(ctx context.Context) error {
	isComplete := r.copied != nil && len(r.copied.Replaced)+len(r.missing) == 0
	for progressed := time.Now(); ; {
		snapshot, err := r.src.Scan(ctx)
		r.src.report(r.src.skipped)
		var summary *mirror.Summary
		if err == nil {
			summary, err = r.round(ctx, snapshot, false)
		}
		switch {
		case ctx.Err() != nil && err != nil && isComplete && len(r.missing) == 0:
			return r.checkCopied()
		case ctx.Err() != nil && err != nil:
			return fmt.Errorf("stopped before %s had every file of %s; run the command again to resume, with a longer --for if it has that flag", r.Dest, r.Source)
		case err != nil:
			return err
		case summary.Sent > 0:
			progressed = time.Now()
		}
		isSettled := summary.Waiting == 0 && len(snapshot.Replaced) == 0
		if isSettled || time.Since(progressed) > finishTime || clock.Sleep(ctx, finishPoll) != nil {
			return r.checkCopied()
		}
	}
}

// checkCopied returns an error that lists the files that the last round has not copied.
func (r *trackRun) checkCopied() error {
	names := slices.Concat(r.missing, r.src.uncopied(r.copied), r.copied.Replaced)
	if len(names) == 0 {
		return nil
	}
	slices.Sort(names)
	return fmt.Errorf("could not copy %s to %s: %s; see the FAILED lines and warnings for the reasons, and run the command again to resume",
		console.Count(len(names), "file"), r.Dest, console.Escape(transfer.ShortList(names)))
}

// round makes the copy equal to a snapshot.
func (r *trackRun) round(ctx context.Context, snapshot *mirror.Snapshot, isAudit bool) (*mirror.Summary, error) {
	if r.src.isMoved() { // The snapshot may be that of another disk.
		return nil, filestore.ErrMoved
	}
	wasCopied := func(name string) bool { return r.copied != nil && r.copied.Listing.Get(name) != nil }
	t := &filestore.Tree{
		Store: r.dst.store, Receipts: r.dst.receipts, Keeper: r.dst, DirOwner: disk.OwnerMode(ctx), Tag: r.src.tag, Disks: snapshot.Disks,
		Policy:    tree.Policy{Exact: r.Exact, InTheWay: tree.Rename, HasTimes: r.Archive, HasGroups: disk.HasModes, Growth: tree.Anything},
		IsSenders: true, WasSeen: r.src.wasSeen,
	}
	if r.src.tag == "" {
		t.WasSeen = wasCopied
	}
	if r.Adopt {
		t.Adopt = func(bool) error { return nil }
	}
	r.dst.tree = t
	var missing []string
	round := mirror.Round{
		Request: &mirror.Request{Source: transfer.PathTag(r.Source), Excludes: r.src.Exclude, Bare: snapshot.Bare, IsAudit: isAudit},
		Tree:    t, Listing: snapshot.Listing, Origin: snapshot.Read, IsPlain: !r.Prune,
		Previous: func(name string) bool { return r.src.previous[name] || wasCopied(name) },
		Report: func(news mirror.Report) {
			for _, result := range news.Results {
				if result.Outcome == mirror.Changed {
					r.src.Doubt(result.Name)
				}
				if result.Outcome != mirror.Stored {
					missing = append(missing, cmp.Or(result.Name, "."))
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
	r.copied = snapshot
	r.missing = missing
	r.deleted += summary.Deleted
	for _, text := range summary.Warnings {
		if !slices.Contains(r.warnings, text) {
			r.src.Log.Warn(text)
		}
	}
	if isAudit {
		r.warnings = nil
	}
	r.warnings = append(r.warnings, summary.Warnings...)
	return summary, nil
}
