package publish

import (
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/files/verdict"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// dirModes contains the published directories, for receivers that preserve permissions.
type dirModes struct {
	dirs  []hooks.Dir
	paths []string  // the local path of each element of dirs
	next  int       // index of the next directory to check
	last  time.Time // when the modes were last checked
}

// add adds a directory. It is empty if nothing in it is published.
func (d *dirModes) add(path, name string, info fs.FileInfo, isEmpty bool) {
	if engine.CheckName(name) != nil {
		return // the files in it cannot be published either
	}
	d.dirs = append(d.dirs, hooks.Dir{Name: name, Info: info, IsEmpty: isEmpty})
	d.paths = append(d.paths, path)
}

// hasChanged reports whether any directory has been modified or replaced since it was added.
func (d *dirModes) hasChanged() bool {
	for i, path := range d.paths {
		if info, err := os.Stat(path); err != nil || disk.VersionOf(info) != disk.VersionOf(d.dirs[i].Info) {
			return true
		}
	}
	return false
}

// opensIn reports whether a directory opens in a newer listing.
func (d *dirModes) opensIn(next *dirModes) bool {
	before := make(map[string]disk.Access, len(d.dirs))
	for _, dir := range d.dirs {
		before[dir.Name] = disk.AccessOf(dir.Info)
	}
	return slices.ContainsFunc(next.dirs, func(dir hooks.Dir) bool {
		was, isKnown := before[dir.Name]
		return isKnown && opens(was, disk.AccessOf(dir.Info))
	})
}

// opens reports whether some users gain permissions, and none lose any. Only such a change may wait for deletions.
func opens(was, is disk.Access) bool {
	isRestricted := was.Mode.Perm()&^is.ModeFor(was.Group) != 0
	return !isRestricted && is.Mode.Perm() != was.Mode.Perm()
}

// check publishes the changed modes of the next few directories, at most once per idleCheckInterval. It stops
// sending an empty one while that is missing. A directory opens only after its deleted files have been retracted.
func (d *dirModes) check(now time.Time, c *content.Content, groups []string, from *sources, hasLostFiles func(dir string) bool) {
	if now.Sub(d.last) < idleCheckInterval {
		return
	}
	d.last = now
	hasChanged := false
	for range min(len(d.dirs), dirsPerCheck) {
		dir := &d.dirs[d.next]
		info, err := os.Stat(d.paths[d.next])
		isDir := err == nil && info.IsDir()
		isGone := !isDir && from.missing(d.paths[d.next]) == "" // Otherwise, publishing is paused.
		if isDir && disk.AccessOf(info) != disk.AccessOf(dir.Info) {
			couldExpose := opens(disk.AccessOf(dir.Info), disk.AccessOf(info)) && hasLostFiles(dir.Name)
			if !couldExpose {
				dir.Info = info
				hasChanged = true
			}
		}
		hasChanged = hasChanged || (dir.IsEmpty && isGone != dir.IsGone)
		dir.IsGone = isGone
		d.next = (d.next + 1) % len(d.dirs)
	}
	if hasChanged {
		hooks.Of(c).PublishDirs(groups, d.dirs)
	}
}

// hasLostFiles reports whether a file below a directory is still published, although it has been deleted.
func (p *Job) hasLostFiles(dir string) bool {
	p.sources.mounts.Update()
	prefix := dir + "/"
	return slices.ContainsFunc(p.files, func(f publishedFile) (isPublished bool) {
		if !strings.HasPrefix(f.name, prefix) {
			return false
		}
		if _, err := os.Lstat(f.path); !errors.Is(err, fs.ErrNotExist) {
			return false
		}
		if isPaused := p.sources.missing(f.path) != "" || p.sources.mounts.Lost(p.absolute(f.path)) != ""; isPaused {
			return false
		}
		p.table(func(t *verdict.Table) { isPublished = t.IsPublished(verdict.Name{Group: p.Groups[0], Name: f.name}) })
		return isPublished
	})
}
