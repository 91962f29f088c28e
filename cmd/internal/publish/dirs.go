package publish

import (
	"io/fs"
	"os"
	"time"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

const (
	// dirsPerCheck is how many directories are examined per idleCheckInterval.
	dirsPerCheck = 50
	// mtimeResolution is how long a directory may change without getting a new modification time.
	mtimeResolution = 2 * time.Second
)

// listedDirs contains the published directories.
type listedDirs struct {
	published []hooks.Dir
	sources   []dirSource // parallel to published
	next      int         // index of the next directory to check
	last      time.Time   // when they were last checked
}

// dirSource locates a published directory.
type dirSource struct {
	treeEntry
	checked time.Time // its modification time when it last caused a listing
}

// add adds a directory. It is empty if nothing in it is published.
func (d *listedDirs) add(dir dirSource, info fs.FileInfo, isEmpty bool) {
	if engine.CheckName(dir.name) == nil { // Otherwise, the files in it cannot be published either.
		d.published = append(d.published, hooks.Dir{Name: dir.name, Info: info, IsEmpty: isEmpty})
		d.sources = append(d.sources, dir)
	}
}

// checkDirs examines the next few directories, at most once per idleCheckInterval. It publishes their changed modes,
// stops sending an empty one while that is missing, and has the follower list those with changed entries.
func (p *Job) checkDirs(now time.Time) {
	d := &p.dirs
	if now.Sub(d.last) < idleCheckInterval {
		return
	}
	d.last = now
	hasChanged := false
	for range min(len(d.published), dirsPerCheck) {
		dir, source := &d.published[d.next], &d.sources[d.next]
		info, err := os.Stat(source.at)
		isDir := err == nil && info.IsDir()
		isGone := !isDir && p.sources.missing(source.at) == "" // Otherwise, publishing is paused.
		if isDir && disk.AccessOf(info) != disk.AccessOf(dir.Info) {
			dir.Info = info
			hasChanged = true
		}
		if isDir && p.Stay && !info.ModTime().Equal(source.checked) {
			p.follower.markStale()
			if now.Sub(info.ModTime()).Abs() > mtimeResolution {
				source.checked = info.ModTime()
			}
		}
		hasChanged = hasChanged || (dir.IsEmpty && isGone != dir.IsGone)
		dir.IsGone = isGone
		d.next = (d.next + 1) % len(d.published)
	}
	if hasChanged {
		hooks.Of(p.content).PublishDirs(p.Groups, d.published)
	}
}
