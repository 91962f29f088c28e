package filestore

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/fsnotify/fsnotify"
)

// The number of linked files that each check polls, round-robin, with and without complete change
// notifications.
const (
	watchedPerCheck   = 50
	unwatchedPerCheck = 1000
)

// linkedFiles tracks the linked files. If there are many, it watches their directories, so that
// they need not be polled constantly. The zero value is ready to use.
type linkedFiles struct {
	// Only the scanner uses these fields.
	targets     map[string]string // the path of each name
	fresh       []string          // names that are not watched yet
	unchecked   []string          // names that this round has not checked yet
	directories map[string]string // the path without symbolic links of each watched directory
	failed      bool              // some file is not watched
	watcher     *fsnotify.Watcher // nil while there are few files
	done        chan struct{}     // closed when the watcher's goroutine has exited

	mu    sync.Mutex
	names map[string][]string // guarded by mu; by watched path
	dirty map[string]bool     // guarded by mu; watched paths that have changed
	lost  bool                // guarded by mu; changes were lost, or a watched directory has moved
}

// checkLinked checks the linked files that have a change notification, and a subset of the others.
// One of the others may have changed because a directory or symbolic link in its path was replaced.
// In that case, all files are checked and watched again.
func (l *scanner) checkLinked() {
	o := &l.linked
	if len(o.unchecked) == 0 {
		o.unchecked = l.s.linkedNames()
		if len(o.targets) > 2*len(o.unchecked) { // most of these links have been removed
			o.reset()
		}
	}
	if l.watching && len(o.targets) > watchedPerCheck {
		l.checkNames(o.watchFresh(l.matches))
	}
	changed, lost := o.fetch()
	l.checkNames(changed)

	n := watchedPerCheck
	if o.watcher == nil || o.failed {
		n = unwatchedPerCheck
	}
	n = min(n, len(o.unchecked))
	waiting := len(l.pending)
	l.checkNames(slices.DeleteFunc(o.unchecked[:n], l.isUnchanged))
	o.unchecked = o.unchecked[n:]
	unreported := o.watcher != nil && len(l.pending) > waiting
	if lost || unreported {
		o.reset()
		l.checkNames(l.s.linkedNames())
	}
}

// isUnchanged reports whether a file added by Link still matches the published version. It needs
// only one system call, whereas a full check needs several.
func (l *scanner) isUnchanged(name string) bool {
	info, err := os.Stat(l.s.linkOf(name))
	return err == nil && l.matches(name, info)
}

// matches reports whether info describes the published version of a file added by Link.
func (l *scanner) matches(name string, info fs.FileInfo) bool {
	r := l.s.index.get(name)
	return r != nil && r.exact && r.at.link != "" && r.at == fileState{link: l.s.linkOf(name), stamp: stampOf(info)}
}

// note records the target path of a name, which is empty for a file that is not linked.
func (o *linkedFiles) note(name, target string) {
	if target == "" || o.targets[name] == target {
		return
	}
	if o.targets == nil {
		o.targets = map[string]string{}
	}
	if _, known := o.targets[name]; !known || o.watcher != nil {
		o.fresh = append(o.fresh, name)
	}
	o.targets[name] = target
}

// watchFresh watches the files that are not watched yet. Only later changes are reported, so it returns
// the names that the caller must check: those for which isPublished is false.
func (o *linkedFiles) watchFresh(isPublished func(name string, info fs.FileInfo) bool) (changed []string) {
	if o.watcher == nil && !o.start() {
		return nil
	}
	for _, name := range o.fresh {
		target := o.targets[name]
		o.watch(name, target)
		info, err := os.Lstat(target)
		isFile := err == nil && info.Mode().IsRegular()
		if !isFile || !isPublished(name, info) {
			changed = append(changed, name)
		}
		if isFile {
			continue
		}
		if behind, err := filepath.EvalSymlinks(target); err == nil {
			o.watch(name, behind)
		}
	}
	o.fresh = nil
	return changed
}

// start starts to receive changes, and reports whether the system allows that.
func (o *linkedFiles) start() bool {
	from, err := fsnotify.NewWatcher()
	if err != nil {
		return false // the files are polled round-robin instead
	}
	done := make(chan struct{})
	o.watcher = from
	o.done = done
	o.directories = map[string]string{}
	o.names = map[string][]string{}
	o.dirty = map[string]bool{}
	go func() {
		defer close(done)
		forward(from, o.take, o.markLost)
	}()
	return true
}

// watch reports future changes of target under the given name.
func (o *linkedFiles) watch(name, target string) {
	dir, base := filepath.Split(target)
	if _, known := o.directories[dir]; !known {
		o.directories[dir] = o.watchDir(dir)
	}
	if o.directories[dir] == "" {
		o.failed = true
		return
	}
	watched := filepath.Join(o.directories[dir], base)
	o.mu.Lock()
	defer o.mu.Unlock()
	if !slices.Contains(o.names[watched], name) {
		o.names[watched] = append(o.names[watched], name)
	}
}

// watchDir returns the path under which a directory is watched, or "" if it is not. The system
// reports each directory under only one path, even if several paths lead to it.
func (o *linkedFiles) watchDir(dir string) string {
	dir, err := filepath.EvalSymlinks(dir)
	if err != nil || len(o.directories) >= maxDirs || o.watcher.Add(dir) != nil {
		return ""
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if _, known := o.names[dir]; !known {
		o.names[dir] = nil
	}
	return dir
}

// take records one change.
func (o *linkedFiles) take(ev fsnotify.Event) {
	changed := filepath.Clean(ev.Name)
	o.mu.Lock()
	defer o.mu.Unlock()
	names, watched := o.names[changed]
	isDirectory := watched && names == nil
	isGone := ev.Has(fsnotify.Remove) || ev.Has(fsnotify.Rename)
	switch {
	case isDirectory && isGone:
		o.lost = true
	case watched:
		o.dirty[changed] = true
	}
}

func (o *linkedFiles) markLost() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.lost = true
}

// fetch returns the names that the system has reported, and whether it may have missed some.
func (o *linkedFiles) fetch() (names []string, lost bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for changed := range o.dirty {
		names = append(names, o.names[changed]...)
	}
	clear(o.dirty)
	return names, o.lost
}

// reset ends all watches and forgets the paths. Files are noted again when they are checked.
func (o *linkedFiles) reset() {
	if o.watcher != nil {
		_ = o.watcher.Close() // notifications stop even if closing fails
		<-o.done
	}
	*o = linkedFiles{unchecked: o.unchecked}
}
