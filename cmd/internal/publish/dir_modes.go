package publish

import (
	"io/fs"
	"os"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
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

// check publishes the changed modes of the next few directories, at most once per idleCheckInterval. It stops
// sending an empty one while that is missing.
func (d *dirModes) check(now time.Time, c *content.Content, groups []string, from *sources) {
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
			dir.Info = info
			hasChanged = true
		}
		hasChanged = hasChanged || (dir.IsEmpty && isGone != dir.IsGone)
		dir.IsGone = isGone
		d.next = (d.next + 1) % len(d.dirs)
	}
	if hasChanged {
		hooks.Of(c).PublishDirs(groups, d.dirs)
	}
}
