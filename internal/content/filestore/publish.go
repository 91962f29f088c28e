package filestore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/base/order"
)

// publishQuiet publishes the files that have been unchanged for long enough: first deletions, then
// small files, then large ones. It returns when to call it again, which is no later than by.
func (l *scanner) publishQuiet(ctx context.Context, by time.Time) time.Time {
	type ripe struct {
		name string
		pendingFile
	}
	now := time.Now()
	l.awaitOldSpellings()
	var due []ripe
	for name, w := range l.pending {
		if !w.due.After(now) || l.snapshotDue(w, now) {
			due = append(due, ripe{name, w})
		}
	}
	l.spellings.forget()
	order.Sort(due, func(a, b ripe) int {
		return cmp.Or(cmp.Compare(a.at.rank(len(due)), b.at.rank(len(due))), cmp.Compare(a.name, b.name))
	})
	if len(due) > 0 {
		l.checkMounts(due[0].at == missing)
	}
	for _, r := range due {
		if ctx.Err() != nil {
			return by
		}
		l.publishOne(ctx, r.name, r.pendingFile)
	}
	l.s.endRound(now, !l.waiting(time.Now()), l.changing(time.Now()))
	for _, w := range l.pending {
		by = earlier(by, w.due)
		if l.s.cfg.Snapshot > 0 && w.at != missing {
			by = earlier(by, w.since.Add(l.s.cfg.Snapshot))
		}
	}
	return by
}

// maxUnrankedSize is the size, in bytes, up to which a file counts as small in rank.
const maxUnrankedSize = 256 << 10

// rank orders the changes of one round, which has count in all. Among many, the small files rank equally, so
// that those of one directory stay together, and share the receiver's flushes.
func (at fileState) rank(count int) int64 {
	if at == missing {
		return -1
	}
	if count > manyPending {
		return max(at.stamp.size, maxUnrankedSize)
	}
	return at.stamp.size
}

// awaitOldSpellings delays a file while the deletion of a name that differs only in case or
// normalization is pending, because some receivers treat the two names as equal.
func (l *scanner) awaitOldSpellings() {
	leaving := map[string]time.Time{}
	for name, w := range l.pending {
		if w.at == missing {
			leaving[strings.ToLower(norm.NFC.String(name))] = w.due
		}
	}
	if len(leaving) == 0 {
		return
	}
	for name, w := range l.pending {
		if due := leaving[strings.ToLower(norm.NFC.String(name))]; w.at != missing && due.After(w.due) {
			w.due = due
			l.pending[name] = w
		}
	}
}

// waiting reports whether any file is about to be published in its current state. It logs a warning
// for files that keep changing.
func (l *scanner) waiting(now time.Time) (soon bool) {
	settleTimeout := l.s.settleTimeout()
	for name, w := range l.pending {
		r := l.s.index.get(name)
		switch {
		case r != nil && r.at == w.at: // already published, and only checked once more
		case w.at == missing || !w.due.After(now) || now.Sub(w.since) < settleTimeout:
			soon = true
		case l.s.cfg.Snapshot == 0:
			l.logProblem(name, "file will not be published until it stops changing", errKeepsChanging)
		}
	}
	return soon
}

// changingTime is how long a file must have been changing to appear in hooks.StoreStatus.
const changingTime = 2 * time.Second

// changing returns the files that are not published because they keep changing.
func (l *scanner) changing(now time.Time) (names []string) {
	for name, w := range l.pending {
		r := l.s.index.get(name)
		isPublished := r != nil && r.at == w.at
		if w.hasChanged && !isPublished && now.Sub(w.since) >= changingTime {
			names = append(names, name)
		}
	}
	return sortUnique(names)
}

// snapshotDue reports whether to publish the current content of a file that keeps
// changing.
func (l *scanner) snapshotDue(w pendingFile, now time.Time) bool {
	return l.s.cfg.Snapshot > 0 && w.at != missing && now.Sub(w.since) >= l.s.cfg.Snapshot
}

// isOldSpelling reports whether a pending name merely resolves to a file with a different spelling.
func (l *scanner) isOldSpelling(name string, w pendingFile) bool {
	if w.at == missing {
		return !l.spellings.exact(name) // names may be equal in other ways than by case
	}
	return l.spellings.differs(name)
}

// publishOne publishes the current content of a name, if its state still matches w.
func (l *scanner) publishOne(ctx context.Context, name string, w pendingFile) {
	at, ok := w.at, true
	if at == missing || at.link != "" || !l.s.hasStamp(name, at.stamp) {
		at, ok = l.stat(name)
	}
	if at != missing && at.link == "" && l.isOldSpelling(name, w) {
		at = missing
	}
	now := time.Now()
	r := l.s.index.get(name)
	isChanging := at != w.at || now.Before(w.due)
	isNew := r == nil || r.entry.Deleted
	switch {
	case !ok:
		delete(l.pending, name)
	case at != missing && l.snapshotDue(w, now) && isChanging:
		l.readSnapshot(ctx, name, at, r)
	case at != w.at:
		l.postpone(name, pendingFile{at: at, due: l.quietAt(at, now)}, now)
	case at == missing && (l.isUnmounted(r) || l.lacksSource(r)):
		delete(l.pending, name)
	case at == missing:
		delete(l.pending, name)
		l.replace(name, r, &record{entry: filemq.Entry{Path: name, Deleted: true, ModTime: now}})
	case r != nil && r.at == at && r.exact:
		delete(l.pending, name)
	case isNew && l.s.index.count() >= l.s.cfg.Files:
		delete(l.pending, name)
		l.logProblem(name, "cannot publish file", fmt.Errorf("%w: the limit of %d files has been reached", filemq.ErrFull, l.s.cfg.Files))
	case l.withhold(name, at, r):
	case l.isIncomplete(at):
		l.postpone(name, pendingFile{at: at, due: l.quietAt(at, now)}, now)
	default:
		l.read(ctx, name, at, r)
	}
}

// isIncomplete reports whether the program knows that a linked file is still being written.
func (l *scanner) isIncomplete(at fileState) bool {
	ask := l.s.cfg.IsIncomplete
	return ask != nil && at.link != "" && !at.stamp.isLink && ask(at.link)
}

var (
	errFileChanged   = errors.New("dirstore: file changed while it was being read")
	errKeepsChanging = errors.New("it keeps changing")
)

// readSnapshot publishes the current content of a file that keeps changing.
func (l *scanner) readSnapshot(ctx context.Context, name string, at fileState, r *record) {
	begin := time.Now()
	next := &record{entry: filemq.Entry{Path: name}, at: at, growing: true}
	err := l.digest(ctx, next, nil)
	if ctx.Err() != nil {
		return
	}
	if err == nil {
		delete(l.lastProblem, name)
		l.replace(name, r, next)
	} else {
		l.logProblem(name, "file cannot be read", err)
	}
	now := time.Now()
	pause := scanPauseFactor * now.Sub(begin) // so that a large file is not read all the time
	l.pending[name] = pendingFile{at: next.at, due: l.quietAt(next.at, now), since: now.Add(pause)}
}

// read computes the digests of a file and publishes it. r is what was published.
func (l *scanner) read(ctx context.Context, name string, at fileState, r *record) {
	now := time.Now()
	next := &record{entry: filemq.Entry{Path: name, ModTime: at.stamp.modTime()}, at: at, exact: at.stamp.isFinal(now)}
	err := l.digestAndAnnounce(ctx, next, r)
	switch {
	case ctx.Err() != nil:
	case errors.Is(err, errFileChanged):
		l.postpone(name, pendingFile{at: at, due: l.quietAt(at, time.Now())}, time.Now())
	case err != nil:
		delete(l.pending, name)
		l.logProblem(name, "file cannot be read", err)
	default:
		delete(l.pending, name)
		delete(l.lastProblem, name)
		l.replace(name, r, next)
		if !next.exact {
			l.postpone(name, pendingFile{at: at, due: at.stamp.finalAt()}, time.Now())
		}
	}
}

// digestAndAnnounce is like digest, but calls Config.Reading for a new large file. r is the previously
// published record.
func (l *scanner) digestAndAnnounce(ctx context.Context, next, r *record) error {
	isPublished := r != nil && r.at == next.at
	if l.s.cfg.Reading == nil || next.at.stamp.size < ReadingFrom || isPublished {
		return l.digest(ctx, next, nil)
	}
	is := next.entry
	is.Size = next.at.stamp.size
	now := &readingFile{entry: is, at: next.at}
	if fewCPUs && is.Size >= minSharedRead {
		now.shared = newSharedRead(is.Size)
	}
	l.s.reading.Store(now)
	ended := l.s.cfg.Reading(is)
	err := l.digest(ctx, next, now.shared)
	if err != nil {
		ended(filemq.SHA256{})
	} else {
		ended(next.entry.SHA256)
	}
	l.s.reading.Store(nil)
	return err
}

// digest computes the digests of a file. If the file is growing, it may have more bytes
// by now, and r gets the state that was read. shared may be nil.
func (l *scanner) digest(ctx context.Context, r *record, shared *sharedRead) error {
	if r.at.stamp.isLink {
		return l.s.digestLink(r)
	}
	file, st, err := l.s.open(r.entry.Path, r.at)
	if err != nil {
		return err
	}
	defer file.Close() // opened read-only
	if r.growing {
		r.at.stamp = st
		r.entry.ModTime = st.modTime()
	}
	if st != r.at.stamp {
		return errFileChanged
	}
	return l.s.digestOpen(ctx, file, r, shared)
}

// digestOpen is like digest, for an open file that had the stamp of r.
func (s *Store) digestOpen(ctx context.Context, file *os.File, r *record, shared *sharedRead) (err error) {
	st := r.at.stamp
	if r.exact {
		r.tracking = disk.TrackMappings(file, st.isRecent(time.Now()))
	}
	d := newDigester(st.size < sha1Below)
	if shared != nil {
		err = shared.read(ctx, d, file)
	} else {
		err = d.read(ctx, file, st.size)
	}
	if err != nil {
		return err
	}
	d.fill(&r.entry)
	info, err := file.Stat()
	if err != nil {
		return err
	}
	now := stampOf(info)
	hasOnlyGrown := r.growing && now.continues(st)
	hasChanged := now != st && !hasOnlyGrown
	if d.size != st.size || hasChanged {
		return errFileChanged
	}
	r.entry.Modes = s.announcedModes(info)
	if !framing.HoldsFileTime(info.ModTime()) {
		s.warnOfTime("only modification times from 1902 to 2485 can be copied", r.entry.Path, info.ModTime())
	}
	return nil
}

// replace replaces the record r of a name with next, unless the name has another record
// by now, because it was just committed or deleted.
func (l *scanner) replace(name string, r, next *record) {
	l.s.names.Lock()
	defer l.s.names.Unlock()
	if l.s.index.get(name) != r {
		return
	}
	if next.entry.Deleted {
		if at, err := l.s.stat(name); err == nil && at.link == "" && l.spellings.exact(name) {
			return // the file has reappeared
		}
		if r == nil || r.entry.Deleted {
			return
		}
	} else if l.s.claimedName(name) != name {
		return // A sender has claimed the file while it was being read.
	}
	l.noteMount(next)
	l.s.index.put(next)
}
