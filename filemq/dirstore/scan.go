package dirstore

import (
	"context"
	"errors"
	"io/fs"
	"math"
	"path"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
)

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
	if l.s.files.root == nil {
		return begin.Add(math.MaxInt64)
	}
	l.scans++
	if l.watch != nil {
		l.watch.restart()
	}
	directories := map[string]bool{".": true}
	blind := l.walk(ctx, ".", func(name string, at fileState) {
		directories[path.Dir(name)] = true
		if r := l.s.index.markSeen(name, l.scans); r == nil || r.at != at || !r.exact {
			l.compare(name, at, begin)
		}
	})
	if ctx.Err() != nil {
		return begin
	}
	// A scan does not see files added by Link, and the journal may contain some that are no longer
	// linked.
	mayBeStale := l.scans == 1 || len(l.s.links) > 0
	for _, name := range l.s.index.notSeenSince(l.scans, mayBeStale) {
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
	if err := l.watch.complete(); err != nil {
		l.logProblem(".", "cannot watch the whole directory, so it is scanned periodically", err)
		return pause
	}
	usual := watchedScanFactor * l.s.cfg.Scan
	return max(pause, usual, min(idlePauseFactor*took, maxIdleFactor*usual))
}

// walk calls visit for every file in a directory and below that may be published, and
// watches all directories there. It returns the directories that could not be read completely.
func (l *scanner) walk(ctx context.Context, directory string, visit func(name string, at fileState)) (blind map[string]bool) {
	blind = map[string]bool{}
	todo := []string{directory}
	for len(todo) > 0 && ctx.Err() == nil {
		dir := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		if l.watch != nil {
			l.watch.add(dir)
		}
		l.reportDir(dir)
		prefix := ""
		if dir != "." {
			prefix = dir + "/"
		}
		n, err := l.s.files.list(dir, func(e fs.DirEntry) {
			name := prefix + e.Name()
			switch {
			case e.Name() == ownDir || !l.s.cfg.AllNames && hidden(e.Name()) || ctx.Err() != nil:
			case e.IsDir():
				if err := l.s.rules.check(name); err != nil {
					l.logProblem(name, "directory cannot be published", err)
					return
				}
				todo = append(todo, name)
			case e.Type().IsRegular():
				l.entry(name, e, visit)
			case l.s.cfg.Snapshot > 0:
				l.logProblem(name, "file skipped", errNotRegular)
			}
		})
		if err != nil {
			blind[dir] = true
		}
		if wasRemoved := dir != "." && errors.Is(err, fs.ErrNotExist); err != nil && !wasRemoved {
			l.logProblem(dir, "directory cannot be read", err)
		}
		if l.watch != nil {
			l.watch.setCost(dir, n)
		}
	}
	return blind
}

// reportDir calls hooks.StoreConfig.OnDir.
func (l *scanner) reportDir(name string) {
	if onDir := hooks.Of(&l.s.cfg).OnDir; onDir != nil {
		onDir(name)
	}
}

// entry visits one file of a directory.
func (l *scanner) entry(name string, e fs.DirEntry, visit func(name string, at fileState)) {
	file, isLink := l.s.rules.published(name)
	if err := l.s.rules.check(file); err != nil {
		l.logProblem(name, "file cannot be published", err)
		return
	}
	if isLink {
		if at, ok := l.stat(file); !ok {
			l.s.index.markSeen(file, l.scans) // keep what was published
		} else if at != missing {
			visit(file, at)
		}
		return
	}
	if info, err := e.Info(); err == nil { // otherwise, it was removed meanwhile
		visit(name, fileState{stamp: stampOf(info)})
	}
}
