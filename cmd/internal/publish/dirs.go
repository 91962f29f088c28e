package publish

import (
	"fmt"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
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
	hasWarned bool        // about a new entry
}

// dirSource is a directory as it was when the job started.
type dirSource struct {
	treeEntry
	names   []string  // sorted; only with Options.Stay
	checked time.Time // its modification time when it was last found to have no new entries
}

// add adds a directory. It is empty if nothing in it is published.
func (d *listedDirs) add(dir dirSource, info fs.FileInfo, isEmpty bool) {
	if engine.CheckName(dir.name) == nil { // Otherwise, the files in it cannot be published either.
		d.published = append(d.published, hooks.Dir{Name: dir.name, Info: info, IsEmpty: isEmpty})
		d.sources = append(d.sources, dir)
	}
}

// checkDirs examines the next few directories, at most once per idleCheckInterval. It publishes their changed modes,
// and stops sending an empty one while that is missing.
func (p *Job) checkDirs(now time.Time, out *transfer.Printer) {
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
		if isDir && p.Stay && !d.hasWarned && !info.ModTime().Equal(source.checked) {
			d.hasWarned = p.warnOfNew(source, out)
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

// warnOfNew warns if a directory has a new entry that a restart would publish, and reports whether it has.
func (p *Job) warnOfNew(dir *dirSource, out *transfer.Printer) bool {
	entries, _ := os.ReadDir(dir.at) // an unreadable directory has no new entries to report
	for _, entry := range entries {
		if _, isKnown := slices.BinarySearch(dir.names, entry.Name()); isKnown {
			continue
		}
		e := dir.child(entry.Name())
		if _, isSkipped := e.from.skips(e.rel, entry.IsDir()); !isSkipped {
			out.Clear()
			_ = out.Flush() // the printer retains the error
			fmt.Fprintf(p.Stderr, "%s is new and will not be sent: --stay watches only the files that existed when publish started. "+
				"Restart publish, pass --mirror, or serve the whole directory with zyre filemq server.\n", console.Escape(e.at))
			return true
		}
	}
	return false
}
