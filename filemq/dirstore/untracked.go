package dirstore

import (
	"context"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/virtual"
)

// A write through a memory mapping may change a file without changing its stamp: see disk.Tracking. A digest for
// which that cannot be ruled out is published, but no later Store trusts it, and this one reads the file again.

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
	next     time.Time     // when to look at the index again
	lastRead time.Time     // when the untrackable files were last read, or the store was opened
	took     time.Duration // how long that took
}

// recheckUntracked reads the files whose tracking was postponed, once that needs no flush. It reads untrackable
// files periodically, if the store is a source or a mirror.
func (l *scanner) recheckUntracked(ctx context.Context, now time.Time) {
	if now.Before(l.rechecks.next) || virtual.Active() { // The times of files mean nothing in virtual time.
		return
	}
	l.rechecks.next = now.Add(recheckScans * l.s.cfg.Scan)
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
	isWanted := l.s.isFollowed.Load() || hooks.Of(&l.s.cfg).Archive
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
		l.replace(name, r, &record{entry: r.entry, at: r.at})
		l.checkName(name, time.Now())
	case read.tracking != r.tracking:
		read.entry = r.entry
		l.replace(name, r, read)
	}
}
