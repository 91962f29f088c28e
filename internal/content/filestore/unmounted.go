package filestore

import (
	"errors"
	"io/fs"
	"time"

	"github.com/zyremesh/go-zyre/internal/content/mounts"
)

// mountCheckInterval is how often the mount points are read while files are only being added.
const mountCheckInterval = time.Second

// mountState keeps the scanner from publishing the files of an unmounted file system as deleted.
type mountState struct {
	*mounts.Watch
	checked    time.Time
	hasChanged bool            // the change notifications may be for other file systems
	underlying map[string]bool // files that were published while the file system at their path was unmounted
}

var errUnmounted = errors.New("the file system is no longer mounted")

// checkMounts reads the mount points. Unless mustBeCurrent is set, it may rely on a recent result.
func (l *scanner) checkMounts(mustBeCurrent bool) {
	m := &l.mounts
	if !mustBeCurrent && time.Since(m.checked) < mountCheckInterval {
		return
	}
	m.checked = time.Now()
	m.hasChanged = m.Update() || m.hasChanged
	if l.s.lock == nil {
		return
	}
	if err := m.Save(l.s.files.root); err != nil {
		l.logProblem(ownDir, "cannot record the mount points, so unmounting one before the next start would count as a deletion", err)
	}
}

// lostMount returns the mount point of a record's file if that has been unmounted, and otherwise "".
func (l *scanner) lostMount(r *record) string {
	switch name := r.entry.Path; r.at.link {
	case "":
		return l.mounts.Lost(name)
	case l.s.linkOf(name):
		return l.mounts.Lost(r.at.link)
	}
	if _, err := l.s.files.stamp(r.entry.Path + linkSuffix); err == nil {
		return l.mounts.Lost(r.at.link)
	}
	return ""
}

// noteMount records the file system of a file that is about to be published.
func (l *scanner) noteMount(r *record) {
	if !r.entry.Deleted && l.lostMount(r) != "" {
		l.mounts.underlying[r.entry.Path] = true
	} else {
		delete(l.mounts.underlying, r.entry.Path)
	}
}

// isUnmounted reports whether a file is missing only because its file system is. r may be nil.
func (l *scanner) isUnmounted(r *record) bool {
	if r == nil || r.entry.Deleted || l.mounts.underlying[r.entry.Path] {
		return false
	}
	if l.s.cfg.KeepsCopies {
		return false
	}
	point := l.lostMount(r)
	if point != "" {
		l.logProblem(point, "the files in this directory are missing, but do not count as deleted", errUnmounted)
	}
	return point != ""
}

var errSourceMissing = errors.New("the directory has disappeared")

// lacksSource reports whether a file is missing because the whole directory that was to be published is. r
// may be nil.
func (l *scanner) lacksSource(r *record) bool {
	dir := ""
	switch ask := l.s.cfg.MissingSource; {
	case r == nil || r.entry.Deleted:
	case r.at.link != "" && ask != nil && r.at.link == l.s.linkOf(r.entry.Path):
		dir = ask(r.at.link)
	case r.at.link == "" && l.s.isRemoved():
		dir = l.s.cfg.Dir
	}
	if dir != "" {
		l.logProblem(dir, "publishing is paused: the files in this directory are missing, but do not count as deleted", errSourceMissing)
	}
	return dir != ""
}

// isRemoved reports whether the store's directory has been deleted or ejected, and not merely renamed.
func (s *Store) isRemoved() bool {
	if s.Moved() == nil {
		return false
	}
	isEmpty := true
	_ = s.files.list(".", func(fs.FileInfo) { isEmpty = false }) // A removed directory may be unreadable.
	return isEmpty
}

// forgetReusedMounts lets former mount points that have new content become ordinary directories. Their
// old files are forgotten, but not deleted. Call it before the first snapshot, because a server would take
// their absence from a later one for a deletion.
func (l *scanner) forgetReusedMounts() {
	for _, dir := range l.mounts.Reused() {
		for _, name := range l.s.index.below(map[string]bool{dir: true}) {
			if _, err := l.s.stat(name); err != nil {
				l.s.index.drop(name)
			}
		}
		if err := l.s.index.rewrite(); err != nil {
			l.log.Warn("cannot rewrite the journal", "error", err)
			return
		}
		l.mounts.Forget(dir)
	}
}
