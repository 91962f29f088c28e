package publish

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/disk"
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

// opensIn reports whether a directory has gained permissions or another group in a newer listing.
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

func opens(was, is disk.Access) bool { return is.Mode&^was.Mode != 0 || is.Group != was.Group }

// check publishes the changed modes of the next few directories, at most once per idleCheckInterval. It stops
// sending an empty one while that is missing. A directory opens only after its deleted files have been retracted.
func (d *dirModes) check(now time.Time, c *content.Content, groups []string, from *sources) {
	if now.Sub(d.last) < idleCheckInterval {
		return
	}
	d.last = now
	hasChanged := false
	published := sync.OnceValue(func() []hooks.File { return publishedNow(c) })
	for range min(len(d.dirs), dirsPerCheck) {
		dir := &d.dirs[d.next]
		info, err := os.Stat(d.paths[d.next])
		isDir := err == nil && info.IsDir()
		isGone := !isDir && from.missing(d.paths[d.next]) == "" // Otherwise, publishing is paused.
		if isDir && disk.AccessOf(info) != disk.AccessOf(dir.Info) {
			couldExpose := opens(disk.AccessOf(dir.Info), disk.AccessOf(info)) && d.hasLost(d.next, published(), from)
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

// hasLost reports whether one of these files has been deleted from the directory with index i, or below it.
func (d *dirModes) hasLost(i int, files []hooks.File, from *sources) bool {
	from.mounts.Update()
	prefix := d.dirs[i].Name + "/"
	return slices.ContainsFunc(files, func(f hooks.File) bool {
		name, isBelow := strings.CutPrefix(f.Name, prefix)
		if !isBelow {
			return false
		}
		path, _ := filepath.Abs(filepath.Join(d.paths[i], filepath.FromSlash(name))) // After an error, it is empty.
		_, err := os.Lstat(path)
		isPaused := func() bool { return from.missing(path) != "" || from.mounts.Lost(path) != "" }
		return errors.Is(err, fs.ErrNotExist) && !isPaused()
	})
}

// publishedNow returns the files that have been read, and not retracted.
func publishedNow(c *content.Content) []hooks.File {
	for files := range hooks.Of(c).Published(context.Background(), true) {
		return files
	}
	return nil
}
