package filestore

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
)

// The number of linked files that each check polls, round-robin, with and without complete change
// notifications.
const (
	watchedPerCheck   = 50
	unwatchedPerCheck = 1000
)

// linkedFiles tracks the linked files. If there are many, it watches their directories, so that
// they need not be polled constantly. Only the scanner uses it. The zero value is ready to use.
type linkedFiles struct {
	targets     map[string]string   // the path of each name
	fresh       []string            // names that are not watched yet
	unchecked   []string            // names that this round has not checked yet
	directories map[string]string   // the name in watcher of each watched directory
	names       map[string][]string // by the name of their file in watcher
	failed      bool                // some directory cannot be found
	watcher     *Watch              // has names below "/"; nil while there are few files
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
	if o.watcher == nil || o.failed || o.watcher.Complete() != nil {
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
	o.watcher, _ = newWatch("/", nil) // Without it, the files are polled round-robin.
	o.directories = map[string]string{}
	o.names = map[string][]string{}
	return o.watcher != nil
}

// watch reports future changes of target under the given name.
func (o *linkedFiles) watch(name, target string) {
	dir, base := filepath.Split(target)
	if _, known := o.directories[dir]; !known {
		// The system reports each directory under only one path, even if several paths lead to it.
		resolved, err := filepath.EvalSymlinks(dir)
		if err != nil {
			o.failed = true
			return
		}
		o.directories[dir] = path.Join(".", resolved)
		o.watcher.Add(o.directories[dir])
	}
	if watched := path.Join(o.directories[dir], base); !slices.Contains(o.names[watched], name) {
		o.names[watched] = append(o.names[watched], name)
	}
}

// fetch returns the names that the system has reported, and whether it may have missed some.
func (o *linkedFiles) fetch() (names []string, lost bool) {
	if o.watcher == nil {
		return nil, false
	}
	c := o.watcher.Fetch()
	for changed := range c.Names {
		names = append(names, o.names[changed]...)
	}
	return names, c.All || c.Stale || len(c.directories) > 0
}

// reset ends all watches and forgets the paths. Files are noted again when they are checked.
func (o *linkedFiles) reset() {
	if o.watcher != nil {
		_ = o.watcher.Close() // notifications stop even if closing fails
	}
	*o = linkedFiles{unchecked: o.unchecked}
}
