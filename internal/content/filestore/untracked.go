package filestore

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
)

// A write through a memory mapping may change a file without changing its stamp: see disk.Tracking. A digest for
// which that cannot be ruled out is published, but no later Store trusts it, and this one reads the file again.
// The digests of release 0.9.0 are trusted until then, because reading a large tree would stall the first run.

// writebackTime is the age by which the system has normally written a change to disk.
const writebackTime = time.Minute

// The limits on reading untracked files again.
const (
	recheckScans       = 10              // the minimum interval, as a multiple of Config.Scan
	recheckPauseFactor = 200             // the pause for untrackable files, as a multiple of the time that reading them takes
	timePerByte        = time.Nanosecond // the least that reading is assumed to take
)

func (s stamp) isRecent(now time.Time) bool { return now.Sub(s.lastChange()).Abs() < writebackTime }

// trackingOf returns the tracking of a file that has just been committed.
func (s *Store) trackingOf(c *pendingCommit) disk.Tracking {
	switch {
	case c.part.target != "":
		return disk.Tracked
	case c.copy != nil: // It may be on another disk.
		return disk.TrackMappings(c.copy, false)
	}
	return s.partTracking
}

// isTrackable reports whether the directory is known to be on a file system that notices writes through a mapping.
func (f directory) isTrackable() bool {
	if f.root == nil {
		return false
	}
	dir, err := f.root.Open(".")
	if err != nil {
		return false
	}
	defer dir.Close() // opened read-only
	return disk.TrackMappings(dir, false) == disk.Tracked
}

// trackingOf returns the tracking of a record, for a caller that does not hold Store.names.
func (x *index) trackingOf(r *record) disk.Tracking {
	x.mu.Lock()
	defer x.mu.Unlock()
	return r.tracking
}

// setTracking changes the tracking of a record, unless that has been replaced. It keeps the record, because the scanner
// would take another for a commit, and drop what it is reading. The caller must hold Store.names.
func (x *index) setTracking(r *record, tracking disk.Tracking) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.records[r.entry.Path] != r {
		return
	}
	r.tracking = tracking
	if x.journal != nil {
		x.journal.append(r, x.records)
	}
	x.save()
}

// untracked returns the records whose stamps may miss a write.
func (x *index) untracked() (records []*record) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if !x.mayHaveUntracked {
		return nil
	}
	for _, r := range x.records {
		if r.exact && r.tracking != disk.Tracked {
			records = append(records, r)
		}
	}
	x.mayHaveUntracked = len(records) > 0
	return records
}

// rechecks is the schedule of recheckUntracked.
type rechecks struct {
	next      time.Time // when to look at the index again
	work      sync.WaitGroup
	isRunning atomic.Bool

	// Only recheckUntracked uses these.
	lastRead time.Time     // when the untrackable files were last read, or the store was opened
	took     time.Duration // how long that took
}

// startRecheck calls recheckUntracked if that is due. It uses another goroutine, so that changes do not wait for it.
func (l *scanner) startRecheck(ctx context.Context, now time.Time) {
	c := &l.rechecks
	if now.Before(c.next) || virtual.Active() || c.isRunning.Swap(true) { // The times of files mean nothing in virtual time.
		return
	}
	c.next = now.Add(recheckScans * l.s.cfg.Scan)
	c.work.Go(func() {
		defer c.isRunning.Store(false)
		l.recheckUntracked(ctx, now)
	})
}

// recheckUntracked reads the files whose tracking was postponed or presumed, once that needs no flush. It reads
// untrackable files periodically, if the store is a source or a mirror.
func (l *scanner) recheckUntracked(ctx context.Context, now time.Time) {
	var untrackable []*record
	var cost time.Duration
	for _, r := range l.s.index.untracked() {
		if r.tracking == disk.Untrackable {
			untrackable = append(untrackable, r)
			cost += time.Duration(r.size()) * timePerByte
		} else if !r.at.stamp.isRecent(now) {
			l.readAgain(ctx, r)
		}
	}
	isWanted := l.s.isFollowed.Load() || l.s.cfg.Archive
	if !isWanted || now.Sub(l.rechecks.lastRead)/recheckPauseFactor < max(cost, l.rechecks.took) {
		return
	}
	begin := time.Now()
	for _, r := range untrackable {
		l.readAgain(ctx, r)
	}
	l.rechecks.lastRead = time.Now()
	l.rechecks.took = l.rechecks.lastRead.Sub(begin)
}

// readAgain checks the digest of a record. It leaves a file with another stamp to the usual checks.
func (l *scanner) readAgain(ctx context.Context, r *record) {
	name := r.entry.Path
	read := &record{entry: filemq.Entry{Path: name}, at: r.at, exact: true}
	switch {
	case ctx.Err() != nil || l.digest(ctx, read, nil) != nil:
	case read.entry.SHA256 != r.entry.SHA256:
		l.s.Reread(name)
	case read.tracking != r.tracking:
		l.s.names.Lock()
		defer l.s.names.Unlock()
		l.s.index.setTracking(r, read.tracking)
	}
}
