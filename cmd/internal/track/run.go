package track

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
)

const (
	// finishTime is how long copying continues after Limit while files are missing, and how long Once waits
	// without progress. A file that has just changed must be stable for a second before it is copied.
	finishTime = 5 * time.Second
	// rescanAfter is how long Once waits without progress before it scans the source again, which it does not watch.
	rescanAfter = time.Second
	// finishPoll is how often the missing files are checked while no files arrive.
	finishPoll = 20 * time.Millisecond
	// busyPauseFactor is the pause between checks while files arrive, as a multiple of the duration of one.
	busyPauseFactor = 10
)

// A trackRun prints the transfers of a Mirror, and decides whether its copy is complete.
type trackRun struct {
	*Mirror
	src    unsettled
	dst    *trackedCopy
	audits *auditor
	events <-chan content.Event
	out    *transfer.Printer

	listed     []string               // the files of the source
	pending    map[string]fs.FileInfo // those that have no recent copy; nil until they are listed
	impossible []string               // see listSource
	undeleted  []string               // the copies that have yet to be deleted
	hasFailed  map[string]bool        // the pending files whose next attempt does not count as progress
	isSettled  bool                   // the first scan has found nothing to copy, so the source need not be listed again
	isOver     bool                   // waiting any longer would not change the result
}

// follow prints the events until the run ends, and then checks the copy. Its results are those of track.
func (t *trackRun) follow(ctx context.Context, client *filemq.Client, deadline *transfer.Deadline, isScanned bool) (moved bool, err error) {
	src, dst, out := t.src.Store, t.dst, t.out
	here, movedNow := transfer.UntilMoved(ctx, time.Tick(checkInterval), func() bool { return dst.checkRoots(src) })
	limited, cancel := lifecycle.WithOptionalTimeout(here, deadline.Remaining())
	defer cancel()
	if t.Adopt {
		out.Linef("adopted %s", console.Count(dst.adopted, "file"))
	}
	// Deletions come first: they free space and names, and the client must not list their files.
	err = cmp.Or(t.printReady(out), t.prune(here))
	if err == nil {
		err = client.Subscribe("/", dst)
	}
	if err == nil && t.Once {
		err = t.awaitCopies(limited, src.Settle)
	} else if err == nil {
		err = t.followChanges(limited)
	}
	if moved = movedNow(); err != nil || moved || !t.isFinite() {
		return moved, err
	}
	ctx = context.WithoutCancel(ctx) // A signal only ends the time early.
	err = t.finish(ctx, finishTime)
	if err == nil && !isScanned {
		err = t.checkScanned(ctx, src)
	}
	var pruneErr error
	if t.Prune {
		pruneErr = t.finishPruning(ctx, isScanned)
	}
	err = errors.Join(err, pruneErr, dst.finishOpenings(pruneErr != nil || len(t.undeleted) > 0))
	if dst.checkRoots(src) {
		err = t.movedError()
	}
	return false, err
}

// followChanges prints the events until ctx is done.
func (t *trackRun) followChanges(ctx context.Context) error {
	var audits sync.WaitGroup
	defer audits.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	audits.Go(func() { t.audits.run(ctx) })
	if !t.Prune {
		return t.out.Follow(ctx, t.events)
	}
	return t.duringPruning(ctx, t.dst.pruner.follow)
}

// prune deletes what the source lacks, if the run is to do that. It returns only errors of the output.
func (t *trackRun) prune(ctx context.Context) error {
	if !t.Prune {
		return nil
	}
	return t.duringPruning(ctx, t.dst.pruner.prune)
}

// duringPruning is like during, for work that reports events itself. It cancels that if the output fails.
func (t *trackRun) duringPruning(ctx context.Context, work func(context.Context)) error {
	ctx, cancel := context.WithCancel(ctx)
	working, ended := context.WithCancel(context.Background())
	go func() {
		defer ended()
		work(ctx)
	}()
	err := t.out.Follow(working, t.events)
	for cancel(); working.Err() == nil; {
		select {
		case <-t.events: // They cannot be printed.
		case <-working.Done():
		}
	}
	return err
}

// finishPruning prints the number of deletions, and returns their result.
func (t *trackRun) finishPruning(ctx context.Context, isScanned bool) (err error) {
	p := t.dst.pruner
	if isCurrent := t.Once && (isScanned || t.dst.isNew); !isCurrent {
		limited, cancel := context.WithTimeout(ctx, finishTime)
		defer cancel()
		err = t.prune(limited)
	}
	for range len(t.events) {
		err = cmp.Or(err, t.out.PrintEvent(new(<-t.events)))
	}
	t.out.Linef("deleted %s", console.Count(int(p.deleted.Load()), "file"))
	return cmp.Or(err, t.out.Flush(), p.err)
}

// during prints events while work runs, because copying waits for their reader.
func (t *trackRun) during(work func()) error {
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		defer cancel()
		work()
	}()
	err := t.out.Follow(ctx, t.events)
	<-ctx.Done()
	return err
}

// list lists the files that need a copy, unless that has been done.
func (t *trackRun) list() (err error) {
	if t.pending != nil {
		return nil
	}
	t.hasFailed = map[string]bool{}
	t.isSettled = t.dst.differing != nil && t.dst.firstScan.isQuiet() && t.src.isEmpty()
	if t.isSettled {
		t.pending = map[string]fs.FileInfo{}
		return nil
	}
	t.pending, t.impossible, err = t.listSource(t.src, t.dst)
	t.listed = slices.Collect(maps.Keys(t.pending))
	return err
}

// finishDirs is trackedCopy.mirrorTree for the whole source.
func (t *trackRun) finishDirs() (copied, missing []string) {
	if !t.isSettled {
		return t.dst.mirrorTree(".")
	}
	t.dst.mirrorDir(".")
	return t.dst.firstScan.dirs, nil
}

// awaitCopies returns once the copy is complete, its missing files make no progress, or ctx is done. settle
// must wait until the source's store has read its files.
func (t *trackRun) awaitCopies(ctx context.Context, settle func(context.Context) error) error {
	var listErr error
	err := t.during(func() {
		listErr = t.list()
		_ = settle(ctx) // It fails when ctx is done.
	})
	if err = cmp.Or(err, listErr); err != nil {
		return err
	}
	progressed, left := time.Now(), 0
	rescanned := progressed
	err = t.poll(func() bool {
		if now := len(t.pending) + len(t.undeleted); now != left || t.isWorking() {
			progressed = time.Now()
			left = now
		}
		if min(time.Since(progressed), time.Since(rescanned)) > rescanAfter {
			began := time.Now()
			t.src.Store.Rescan()
			if rescanned.Compare(progressed) <= 0 { // The first one of a stall may take longer than finishTime.
				_ = settle(ctx)
				progressed = progressed.Add(time.Since(began))
			}
			rescanned = time.Now()
		}
		return ctx.Err() != nil || time.Since(progressed) > finishTime
	})
	t.isOver = ctx.Err() == nil
	return err
}

// isWorking reports whether a missing file is being written for the first time, or a copy is being deleted.
func (t *trackRun) isWorking() bool {
	for name := range t.dst.Store.OpenParts() {
		if t.pending[name] != nil && !t.hasFailed[name] {
			return true
		}
	}
	return len(t.undeleted) > 0 && t.dst.deleting.Load() > 0
}

// poll prints events until nothing is missing, or isLate returns true.
func (t *trackRun) poll(isLate func() bool) (err error) {
	for err == nil {
		began := time.Now()
		t.undeleted, err = t.dropCopied(context.Background(), t.pending, t.src, t.dst)
		if err != nil || len(t.pending)+len(t.undeleted) == 0 || isLate() {
			break
		}
		quiet := max(finishPoll, time.Since(began))
		err = t.pause(quiet, busyPauseFactor*quiet)
	}
	return err
}

// pause prints events until there has been none for quiet, or for at most limit.
func (t *trackRun) pause(quiet, limit time.Duration) (err error) {
	defer t.out.Batch(t.events)(&err)
	idle, end := time.NewTimer(quiet), time.After(limit)
	defer idle.Stop()
	for err == nil {
		select {
		case ev := <-t.events:
			if ev.Kind == content.Failed {
				t.hasFailed[ev.File.Path] = true
			}
			err = t.out.PrintEvent(&ev)
			idle.Reset(quiet)
		case <-idle.C:
			return nil
		case <-end:
			return nil
		}
	}
	return err
}

// finish prints events until Dest has all files that Source has now, and none that it has deleted, for at
// most timeout. The error lists the files that then differ.
func (t *trackRun) finish(ctx context.Context, timeout time.Duration) error {
	err := t.list()
	if end := time.Now().Add(timeout); err == nil && !t.isOver {
		err = t.poll(func() bool { return time.Now().After(end) })
	}
	t.out.Clear()
	dirs, missing := t.finishDirs()
	if err == nil {
		err = t.dst.flush(t.listed, dirs)
	}
	names := slices.Concat(t.impossible, missing, t.dst.unmounted(ctx, t.src), slices.Collect(maps.Keys(t.pending)))
	for _, name := range t.undeleted {
		names = append(names, name+" (deleted)")
	}
	if err != nil || len(names) == 0 {
		return err
	}
	slices.Sort(names)
	if t.Limit == 0 && t.Once && !t.isOver {
		return fmt.Errorf("stopped before %s had %s; run the command again to resume", t.Dest, console.Escape(transfer.ShortList(names)))
	}
	advice := "or run the command again with a longer --for to resume"
	if t.Limit == 0 {
		advice = "and run the command again to resume"
	}
	return fmt.Errorf("could not copy %s to %s: %s; see the FAILED lines and warnings for the reasons, %s",
		console.Count(len(names), "file"), t.Dest, console.Escape(transfer.ShortList(names)), advice)
}
