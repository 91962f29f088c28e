package filestore

import (
	"context"
	"errors"
	"io/fs"

	"github.com/zyremesh/go-zyre/internal/base/clock"
)

// walk calls visit for every file in a directory and below that may be published, and
// watches all directories there. It returns the directories that could not be read completely.
func (l *scanner) walk(ctx context.Context, directory string, visit func(name string, at fileState)) (blind map[string]bool) {
	blind = map[string]bool{}
	todo := []string{directory}
	for len(todo) > 0 && ctx.Err() == nil {
		dir := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		if l.watch != nil {
			l.watch.Add(dir)
		}
		l.reportDir(dir)
		prefix := ""
		if dir != "." {
			prefix = dir + "/"
		}
		err := l.s.files.list(dir, func(e fs.FileInfo) {
			name := l.s.claimedName(prefix + e.Name())
			isHidden := !l.s.cfg.AllNames && hidden(e.Name())
			switch {
			case e.Name() == ownDir || ctx.Err() != nil || l.s.excludes(name):
			case isHidden:
				l.skipped.Hidden++
			case e.IsDir():
				if err := l.s.rules.check(name); err != nil {
					l.logProblem(name, "directory cannot be published", err)
					return
				}
				todo = append(todo, name)
			case l.s.files.isFile(e.Mode()):
				l.entry(name, e, visit)
			default:
				l.skip(name, e.Mode().Type())
			}
		})
		if err != nil {
			blind[dir] = true
		}
		if wasRemoved := dir != "." && errors.Is(err, fs.ErrNotExist); err != nil && !wasRemoved {
			l.logProblem(dir, "directory cannot be read", err)
		}
	}
	return blind
}

// reportDir calls Config.OnDir.
func (l *scanner) reportDir(name string) {
	if onDir := l.s.cfg.OnDir; onDir != nil && onDir(name) {
		l.s.Outdate()
	}
}

// entry visits one file of a directory.
func (l *scanner) entry(name string, info fs.FileInfo, visit func(name string, at fileState)) {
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
	if !clock.IsClosed(l.s.ready) {
		l.s.noteFirstSight(name, info)
	}
	visit(name, fileState{stamp: stampOf(info)})
}

// excludes reports whether a name may belong to the state of an inbox, which is neither scanned nor published.
func (s *Store) excludes(name string) bool { return s.receivesTrees() && hidden(name) }

var errNotRegular = errors.New("it is a symbolic link, a device or a pipe: only regular files and directories are published")

// skip counts and logs an entry of a kind that is not published.
func (l *scanner) skip(name string, kind fs.FileMode) {
	if kind == fs.ModeSymlink {
		l.skipped.Links++
	} else {
		l.skipped.Special++
	}
	if l.s.cfg.Snapshot > 0 {
		l.logProblem(name, "file skipped", errNotRegular)
	}
}
