package mirror

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"os"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
)

const (
	// quietTime is how long a file of a standing mirror must be unchanged to count as complete. It is also how often
	// the source is checked for having been replaced.
	quietTime = filestore.DefaultQuiet
	// maxGatherTime limits how long a scan waits for the changes to end.
	maxGatherTime = 3 * time.Second
	// AuditInterval is how often a standing mirror examines its whole copy.
	AuditInterval = 4 * time.Minute

	// The pauses between full scans, as multiples of the duration of one: without notifications, with them, and
	// before the files are read again whose versions may miss a write.
	pollFactor    = 10
	watchedFactor = 1000
	rereadFactor  = 200
	// minWatchedPause is the shortest pause with notifications, or before such a reading.
	minWatchedPause = 30 * time.Second
)

// Follow yields a snapshot or an error, and again after each change, until ctx is done. Files that are being written
// are then Fresh, or Growing after a few seconds.
func (s *Source) Follow(ctx context.Context) iter.Seq2[*Snapshot, error] {
	return func(yield func(*Snapshot, error) bool) {
		s.isStanding = true
		s.root = nil // The first scan adds all directories to a new watch.
		defer func() { s.isStanding = false }()
		var last *Snapshot
		for problem := ""; ctx.Err() == nil; s.awaitChange(ctx) {
			due, began := s.nextScan, time.Now()
			next, err := s.Scan(ctx)
			took := time.Since(began)
			isNew := next != last || (err != nil && err.Error() != problem)
			if ctx.Err() != nil || (isNew && !yield(next, err)) {
				return
			}
			last = next
			problem = fmt.Sprint(err)
			if err != nil { // The next scan starts over.
				_ = clock.Sleep(ctx, pollPause(took))
			}
			if s.nextScan != due && s.nextScan.After(s.nextSave) {
				s.nextSave = time.Now().Add(time.Minute)
				s.save()
			}
		}
	}
}

// awaitChange returns when a scan is due.
func (s *Source) awaitChange(ctx context.Context) {
	var changed <-chan struct{}
	if s.watch != nil {
		changed = s.watch.Changed()
	}
	// The margin covers the granularity of timestamps.
	const pause = quietTime + quietTime/20
	var gathersUntil time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-changed:
			gathersUntil = cmp.Or(gathersUntil, time.Now().Add(maxGatherTime))
			if time.Now().Before(gathersUntil) {
				continue
			}
		case <-time.After(pause):
		}
		s.mu.Lock()
		hasDoubts := len(s.doubted) > 0
		s.mu.Unlock()
		root, err := os.Stat(s.Dir)
		if hasDoubts || !gathersUntil.IsZero() || len(s.changing) > 0 || err != nil || s.isReplaced(root) || time.Now().After(s.nextScan) {
			return
		}
	}
}

// rewatch replaces the watch with one that has no directories. A full scan must follow.
func (s *Source) rewatch() {
	s.unwatch()
	var err error
	s.watch, err = filestore.NewWatch(disk.ResolveExisting(s.Dir))
	s.checkWatch(err)
}

func (s *Source) unwatch() {
	if s.watch != nil {
		_ = s.watch.Close() // Notifications stop even if that fails.
	}
}

// checkWatch reports whether a watch with this error, which may be nil, covers all that can be read. It warns once if not.
func (s *Source) checkWatch(err error) (isComplete bool) {
	isComplete = err == nil || errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission)
	if !isComplete && !s.hasWarned {
		s.hasWarned = true
		s.Log.Warn("cannot watch the whole directory, so it is scanned periodically", "folder", s.Dir, "error", err)
	}
	return isComplete
}

// pollPause returns the pause after a full scan, without notifications.
func pollPause(took time.Duration) time.Duration { return min(pollFactor*took, AuditInterval) }

// schedule sets the time of the next full scan. took is the duration of the last one.
func (s *Source) schedule(took time.Duration) {
	pause := pollPause(took)
	if s.watch != nil && s.checkWatch(s.watch.Complete()) {
		pause = min(max(minWatchedPause, watchedFactor*took), AuditInterval)
	}
	s.nextScan = time.Now().Add(pause)
	if s.nextReread.IsZero() {
		s.nextReread = time.Now().Add(max(minWatchedPause, rereadFactor*took))
	}
}
