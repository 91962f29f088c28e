package publish

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"maps"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

const (
	// watchPauseFactor is the pause between checks of the directories, as a multiple of the duration of one.
	watchPauseFactor = 20
	// relistInterval is how often the source is listed even if no directory has changed, because a file can become
	// readable without that.
	relistInterval = time.Minute
)

// sourceWatch is the state with which --mirror --stay finds new and removed names. The outbox watches the content.
type sourceWatch struct {
	disks     mirror.Disks
	listed    time.Time
	isRecent  bool // a directory had changed so shortly before that a further change might not show
	nextCheck time.Time
	problem   string // why publishing is paused
}

// watchSource lists the source again if a directory has changed, and publishes the differences.
func (p *Job) watchSource(out *transfer.Printer) {
	w, began := &p.watch, time.Now()
	if began.Before(w.nextCheck) {
		return
	}
	isOld := began.Sub(w.listed) > relistInterval
	hasChanged := p.modes.hasChanged()
	w.nextCheck = began.Add(max(idleCheckInterval/2, watchPauseFactor*time.Since(began)))
	if !hasChanged && !w.isRecent && !isOld {
		return
	}
	w.listed = began
	w.isRecent = hasChanged
	opt := p.Options
	opt.Stderr = io.Discard
	next := &Job{Options: opt}
	next.links.guard = p.links.guard
	p.sources.mounts.Update()
	if err := next.collectFiles(p.sources.args); err != nil {
		if w.problem != err.Error() {
			out.Clear()
			lookup.Warn(p.Stderr, "publishing is paused: "+err.Error())
		}
		w.problem = err.Error()
		return
	}
	p.adopt(next, w.problem != "", out)
	w.problem = ""
	w.nextCheck = w.nextCheck.Add(2 * time.Since(began))
	if !hasChanged {
		p.saveIndex()
	}
}

// adopt publishes the files and directories of a newer listing in place of the present ones.
func (p *Job) adopt(next *Job, wasPaused bool, out *transfer.Printer) {
	before, after := p.kinds(), next.kinds()
	hasLost, hasOtherKind := wasPaused, false
	for name, wasDir := range before {
		isDir, exists := after[name]
		hasOtherKind = hasOtherKind || (exists && isDir != wasDir)
		hasLost = hasLost || !exists
		if !wasDir && (isDir || !exists) {
			p.mirror.hasRetracted.Store(true)
			p.admitted.files.Delete(name)
			for _, group := range p.Groups {
				_ = p.content.RetractFrom(group, name) // It fails only without the permission to delete the copies.
			}
		}
	}
	hasOtherDirs := !slices.EqualFunc(p.modes.dirs, next.modes.dirs, func(a, b hooks.Dir) bool {
		return a.Name == b.Name && a.IsEmpty == b.IsEmpty && disk.AccessOf(a.Info) == disk.AccessOf(b.Info)
	})
	disks := p.mirror.disks()
	hasOtherDisks := !maps.Equal(disks, p.watch.disks)
	p.watch.disks = disks
	p.modes = next.modes
	p.mirror.dirs.Store(&next.modes.dirs)
	if hasOtherKind || hasOtherDisks {
		p.mirror.holdAll()
	}
	if hasOtherDirs {
		hooks.Of(p.content).PublishDirs(p.Groups, p.modes.dirs)
	}
	p.adoptFiles(next, wasPaused)
	hasOtherOmissions := p.left.since(&next.left).count() > 0
	if slices.Contains([]bool{hasLost, hasOtherKind, hasOtherDirs, hasOtherDisks, hasOtherOmissions}, true) {
		p.mirror.requestAll()
	}
	if news := next.left.since(&p.left); news.count() > 0 {
		out.Clear()
		news.report(p.Stderr, p.Logger)
	}
	p.left = next.left
}

// adoptFiles publishes the new files of a listing. It also points the outbox to the changed ones, or to all.
func (p *Job) adoptFiles(next *Job, all bool) {
	known := make(map[string]disk.Version, len(p.files))
	for _, f := range p.files {
		known[f.name] = disk.VersionOf(f.info)
	}
	p.files = nil
	p.size = 0
	for _, f := range next.files {
		if version, isKnown := known[f.name]; all || version != disk.VersionOf(f.info) {
			if err := p.publishFile(p.content, f); err != nil && !isKnown {
				next.left.addError(f.path, err)
				continue
			}
		}
		p.files = append(p.files, f)
		p.size += f.size
	}
}

// kinds returns whether each published name is that of a directory.
func (p *Job) kinds() map[string]bool {
	isDir := make(map[string]bool, len(p.files)+len(p.modes.dirs))
	for _, f := range p.files {
		isDir[f.name] = false
	}
	for _, dir := range p.modes.dirs {
		isDir[dir.Name] = true
	}
	return isDir
}

// awaitSources waits until none of the directories is missing or empty, and reports whether that has happened.
func awaitSources(ctx context.Context, dirs []string, warnings io.Writer) bool {
	for _, dir := range dirs {
		for hasWarned := false; ; hasWarned = true {
			err := transfer.CheckMirrorSource(console.ExpandHome(dir))
			if !errors.Is(err, fs.ErrNotExist) {
				break
			}
			if !hasWarned {
				lookup.Warn(warnings, "publishing is paused: "+err.Error())
			}
			if clock.Sleep(ctx, idleCheckInterval) != nil {
				return false
			}
		}
	}
	return true
}
