package filestore

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"math"
	"os"
	"path"
	"slices"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/content/mounts"
)

// minCheckInterval is the minimum interval between checks of names with change notifications.
const minCheckInterval = 20 * time.Millisecond

// manyPending is the number of pending names above which the scanner handles them in rounds of
// minCheckInterval, because each round looks at all of them.
const manyPending = 100

// scanner is the goroutine that keeps the index up to date. Only that goroutine uses the
// fields, except as rechecks describes.
type scanner struct {
	s           *Store
	log         *slog.Logger
	watch       *Watch // nil if the directory is only scanned
	watching    bool   // the system may be asked to report changes
	linked      linkedFiles
	spellings   spellings
	mounts      mountState
	rechecks    rechecks
	pending     map[string]pendingFile
	skipped     Skipped // since the last scan began
	scans       uint64  // number of scans
	lastProblem map[string]string
	withheld    map[string]fileState // see staysWithheld
}

// pendingFile is a name that is published once it has stayed the same until due.
type pendingFile struct {
	at         fileState
	due        time.Time
	since      time.Time // when it began to change
	hasChanged bool      // it has had another state since then
}

// maxUnstableTime is how long a file may keep changing before a warning is logged and Settle stops
// waiting for it.
const maxUnstableTime = 10 * time.Second

func newScanner(s *Store, points *mounts.Watch) *scanner {
	l := &scanner{s: s, log: s.log, pending: map[string]pendingFile{}, lastProblem: map[string]string{}, withheld: map[string]fileState{}}
	l.watching = canWatch && !s.cfg.NoWatch && !virtual.Active() // blocking on notifications would stop virtual time
	l.spellings.store = s
	l.rechecks = rechecks{next: time.Now().Add(recheckScans * s.cfg.Scan), lastRead: time.Now()}
	l.mounts = mountState{Watch: points, underlying: map[string]bool{}}
	l.forgetReusedMounts()
	if l.watching && s.files.root != nil {
		l.rewatch()
	}
	return l
}

// rewatch replaces the watch with one that has no directories. A scan must follow.
func (l *scanner) rewatch() {
	l.unwatch()
	var err error
	l.watch, err = newWatch(l.s.cfg.Dir, &l.s.rules)
	if err != nil {
		l.log.Warn("cannot watch the directory, so it is scanned periodically", "error", err)
	}
}

func (l *scanner) unwatch() {
	if l.watch != nil {
		_ = l.watch.Close() // notifications stop even if closing fails
	}
}

// run monitors the directory until ctx ends. It scans all files at startup and periodically, and
// checks individual names on change notifications.
func (l *scanner) run(ctx context.Context) {
	defer l.unwatch()
	defer l.linked.reset()
	defer l.rechecks.work.Wait()
	next := l.scan(ctx)
	close(l.s.ready)
	links := time.Now().Add(l.s.cfg.Scan)
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		var wake chan struct{}
		if l.watch != nil {
			wake = l.watch.wake
		}
		due := next
		if l.s.mayHaveLinks() || len(l.linked.targets) > 0 {
			due = earlier(next, links)
		}
		timer.Reset(time.Until(l.publishQuiet(ctx, due)))
		moreMayFollow := len(l.pending) > manyPending
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		case <-l.s.wake:
		case <-wake:
			moreMayFollow = true
		}
		if moreMayFollow {
			timer.Reset(minCheckInterval)
			select {
			case <-ctx.Done():
				return
			case <-timer.C:
			}
		}
		all := l.takeChanges(ctx)
		if now := time.Now(); all || !now.Before(next) {
			next = l.scan(ctx)
			l.checkDir()
		} else if !now.Before(links) {
			l.checkLinked()
			l.checkDir()
			links = now.Add(l.s.cfg.Scan)
		}
		l.startRecheck(ctx, time.Now())
	}
}

func earlier(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}

// takeChanges checks the names that the system reports as changed. It reports true if
// everything has to be scanned.
func (l *scanner) takeChanges(ctx context.Context) (all bool) {
	names, hashed := l.s.takeToCheck()
	if i := slices.Index(names, allNames); i >= 0 {
		all = true
		names = append(slices.Delete(names, i, i+1), slices.DeleteFunc(l.s.linkedNames(), l.isUnchanged)...)
	}
	l.checkNames(names)
	if len(hashed) > 0 {
		l.checkNames(l.publishHashed(hashed))
	}
	if l.watch == nil {
		return all
	}
	c := l.watch.Fetch()
	if c.Stale {
		l.rewatch()
	}
	if all || c.Stale || c.All {
		return true
	}
	now := time.Now()
	l.spellings.forget()
	for _, name := range l.s.index.below(c.directories) {
		l.checkLeft(name, now)
	}
	if len(c.directories) > 0 {
		l.reportDir(".")
	}
	l.s.addOtherForms(c.Names)
	for name, left := range c.Names {
		file, _ := l.s.rules.published(name)
		switch {
		case !left && l.isPublished(name): // usually a file that the store has just received
			delete(l.pending, name)
		case l.s.files.isDirectory(name):
			l.checkName(file, now) // a file may have had the name
			if !l.spellings.differs(name) && !l.s.excludes(name) {
				l.walk(ctx, name, func(file string, at fileState) { l.compare(file, at, now) })
			}
		case left:
			l.checkLeft(file, now)
		default:
			l.checkName(file, now)
		}
	}
	return false
}

// isPublished reports whether a name is a file of the directory that matches its record.
func (l *scanner) isPublished(name string) bool {
	r := l.s.index.get(name)
	if r == nil || r.entry.Deleted || !r.exact || r.at.link != "" {
		return false
	}
	return l.s.hasStamp(name, r.at.stamp)
}

// hasStamp reports whether a name of the directory still has a stamp that a confined lookup has returned.
// This lookup is faster, and any other file has a different stamp.
func (s *Store) hasStamp(name string, st stamp) bool {
	info, err := os.Lstat(s.pathOf(name))
	return err == nil && stampOf(info) == st
}

// checkNames checks published files again.
func (l *scanner) checkNames(names []string) {
	now := time.Now()
	for _, name := range names {
		l.checkName(name, now)
	}
}

// checkName checks one name.
func (l *scanner) checkName(name string, now time.Time) {
	if at, ok := l.stat(name); ok {
		l.compare(name, at, now)
	}
}

// checkLeft checks a name that was removed or renamed. If the file system ignores case, that name
// may still lead to the file.
func (l *scanner) checkLeft(name string, now time.Time) {
	if l.spellings.differs(name) {
		l.compare(name, missing, now)
		return
	}
	l.checkName(name, now)
}

// stat returns the state of one name. If ok is false, the state is unknown, and the
// published file stays.
func (l *scanner) stat(name string) (at fileState, ok bool) {
	at, err := l.s.stat(name)
	switch {
	case err == nil:
		l.linked.note(name, at.link)
		return at, true
	case errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) || errors.Is(err, errNotFile):
		return missing, true
	}
	l.logProblem(name, "cannot stat file", err)
	return missing, false
}

// checkDir warns once if the directory was moved or replaced.
func (l *scanner) checkDir() {
	if err := l.s.Moved(); err != nil {
		l.logProblem(movedDir, "the new directory at this path is ignored until the program reopens it", err)
	} else {
		delete(l.lastProblem, movedDir)
	}
}

// movedDir is the key of the directory itself in lastProblem.
const movedDir = "/"

// maxLoggedNames is the maximum number of names in lastProblem.
const maxLoggedNames = 1000

// logProblem logs a problem with a name, unless it was the last one logged for that name.
func (l *scanner) logProblem(name, what string, err error) {
	if l.lastProblem[name] == err.Error() || len(l.lastProblem) >= maxLoggedNames {
		return
	}
	l.lastProblem[name] = err.Error()
	l.log.Warn(what, "file", name, "error", err)
}

// compare compares the state of a name with what is published. A new state must stay the
// same for a while.
func (l *scanner) compare(name string, at fileState, now time.Time) {
	r := l.s.index.get(name)
	there := r != nil && !r.entry.Deleted
	isStillMissing := at == missing && !there
	isUnchanged := there && r.at == at && r.exact
	if isStillMissing || isUnchanged || l.s.excludes(name) || l.staysWithheld(name, at) {
		delete(l.pending, name)
		return
	}
	if w, ok := l.pending[name]; ok && w.at == at {
		return
	}
	w := pendingFile{at: at, due: l.quietAt(at, now)}
	if there && at.link != "" {
		w.due = l.quietAt(at, l.s.stableSince(at.stamp.finalAt(), now))
	}
	if at != missing && l.s.isOld(at, now) {
		w.due = l.readableAt(at, now)
	}
	if there && r.at == at {
		w.due = at.stamp.finalAt() // already published, but a recent write might not have changed the timestamps
	}
	l.postpone(name, w, now)
}

// stableSince returns when Config.Quiet begins for a change that a poll has found late. Half of it always
// remains, because the timestamp may come from another clock.
func (s *Store) stableSince(changed, now time.Time) time.Time {
	age := max(0, now.Sub(changed))
	return now.Add(-min(age, s.cfg.Quiet/2))
}

// isOld reports whether a file has been unchanged for so much longer than Config.Quiet that clock skew
// does not matter.
func (s *Store) isOld(at fileState, now time.Time) bool {
	return now.Sub(at.stamp.lastChange()) >= 10*s.cfg.Quiet
}

// postpone records a pending state, and the time until which it must stay unchanged.
func (l *scanner) postpone(name string, w pendingFile, now time.Time) {
	w.since = now
	old, isPending := l.pending[name]
	r := l.s.index.get(name)
	wasStable := r != nil && r.at == old.at && l.s.cfg.Snapshot == 0 // it only waited for one more check
	if exists := old.at != missing && w.at != missing; isPending && exists && !wasStable {
		w.since = old.since
		w.hasChanged = old.hasChanged || old.at != w.at
	}
	l.pending[name] = w
}

// quietAt returns when a state that was first seen at now has been the same for long
// enough.
func (l *scanner) quietAt(at fileState, now time.Time) time.Time {
	return l.readableAt(at, now.Add(l.s.cfg.Quiet))
}

// readableAt returns the earliest time, not before t, after which any write to a file changes its
// stamp. It does not wait for timestamps in the future.
func (l *scanner) readableAt(at fileState, t time.Time) time.Time {
	if settles := at.stamp.finalAt(); at != missing && settles.After(t) && !settles.After(t.Add(coarseGranularity)) {
		return settles
	}
	return t
}

// stat returns the state of a name: of a file in the directory or, if there is none, of a
// file that is linked. The error matches fs.ErrNotExist if there is neither.
func (s *Store) stat(name string) (fileState, error) {
	if r := s.index.get(name); r != nil && r.at == inMemory {
		return inMemory, nil
	}
	st, err := s.files.stamp(name)
	if err == nil {
		return fileState{stamp: st}, nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return missing, err
	}
	if target := s.linkOf(name); target != "" {
		if st, isKept := s.keptLink(name, target); isKept {
			return fileState{link: target, stamp: st}, nil
		}
		st, err := statDirect(target)
		if err != nil {
			return missing, err
		}
		return fileState{link: target, stamp: st}, nil
	}
	if len(s.links) == 0 {
		return missing, err
	}
	if _, err := s.files.stamp(name + linkSuffix); err != nil {
		return missing, err
	}
	target, err := s.files.target(name + linkSuffix)
	if err != nil {
		return missing, fmt.Errorf("%q %w", name+linkSuffix, err)
	}
	at := fileState{link: target}
	file, st, err := s.links.open(target)
	if err != nil {
		return missing, fmt.Errorf("%q: %q %w", name+linkSuffix, target, err)
	}
	at.stamp = st
	return at, file.Close()
}

// open opens the file that has the state at. It may have changed since.
func (s *Store) open(name string, at fileState) (*os.File, stamp, error) {
	switch at.link {
	case "":
	case s.linkOf(name):
		return openDirect(at.link)
	default:
		if len(s.links) == 0 { // It was added by Link, which has been undone since.
			return nil, stamp{}, errFileChanged
		}
		return s.links.open(at.link)
	}
	return s.files.open(name)
}

// watchedScanFactor is how many times less often a directory is scanned if the system
// reports its changes.
const watchedScanFactor = 30

// scanPauseFactor is the minimum pause between scans, as a multiple of the duration of a scan.
const scanPauseFactor = 10

// idlePauseFactor is the pause between scans with change notifications, as a multiple of the
// duration of a scan, so that a large idle directory costs little CPU time. maxIdleFactor limits
// that pause, as a multiple of the normal interval.
const (
	idlePauseFactor = 1000
	maxIdleFactor   = 20
)

// scan checks the whole directory, and returns when to do so again.
func (l *scanner) scan(ctx context.Context) time.Time {
	begin := time.Now()
	if l.s.files.root == nil || l.s.cfg.NoScan {
		return begin.Add(math.MaxInt64)
	}
	l.scans++
	l.skipped = Skipped{}
	l.checkMounts(true)
	if l.mounts.hasChanged && l.watch != nil {
		l.rewatch()
	}
	l.mounts.hasChanged = false
	if l.watch != nil {
		l.watch.restart()
	}
	directories := map[string]bool{".": true}
	blind := l.walk(ctx, ".", func(name string, at fileState) {
		directories[path.Dir(name)] = true
		if l.scans == 1 && l.s.cfg.Admit != nil {
			l.dropWithheld(name, at)
		}
		if r := l.s.index.markSeen(name, l.scans); r == nil || r.at != at || !r.exact {
			l.compare(name, at, begin)
		}
	})
	if ctx.Err() != nil {
		return begin
	}
	if report := l.s.cfg.OnSkipped; report != nil {
		report(l.skipped)
	}
	// A scan does not see files added by Link, and the journal may contain some that are no longer
	// linked.
	mayBeStale := l.scans == 1 || len(l.s.links) > 0
	isUnseen := func(r *record) bool { return r.lastScan != l.scans && (mayBeStale || r.at.link == "") }
	for _, name := range l.s.index.find(isUnseen) {
		if !within(name, blind) {
			l.compare(name, missing, begin)
		}
	}
	l.s.names.Lock()
	l.s.caseExact = directories
	l.s.names.Unlock()
	return time.Now().Add(l.pauseAfter(time.Since(begin)))
}

// pauseAfter returns the pause before the next scan, given the duration of the last one.
func (l *scanner) pauseAfter(took time.Duration) time.Duration {
	pause := max(l.s.cfg.Scan, scanPauseFactor*took)
	if l.watch == nil {
		return pause
	}
	if err := l.watch.Complete(); err != nil {
		l.logProblem(".", "cannot watch the whole directory, so it is scanned periodically", err)
		return pause
	}
	usual := watchedScanFactor * l.s.cfg.Scan
	return max(pause, usual, min(idlePauseFactor*took, maxIdleFactor*usual))
}
