package filestore

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/fsnotify/fsnotify"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
)

// canWatch is false where directories are only scanned.
var canWatch = canWatchOn(runtime.GOOS, runtime.GOARCH)

func canWatchOn(system, arch string) bool {
	switch system {
	case "darwin", "ios", "freebsd", "netbsd", "openbsd", "dragonfly":
		// With kqueue, fsnotify opens every file of a watched directory, including those that arrive
		// later. Counting them first would not keep the process from running out of descriptors.
		return false
	case "windows":
		// Nobody can rename a directory while one below it is being watched (fsnotify issue 356).
		return false
	}
	// On MIPS, fsnotify reads its events from an unaligned buffer. That crashes the program unless the
	// kernel emulates such reads.
	return !strings.HasPrefix(arch, "mips")
}

// maxDirty limits the changed names of a watch. With more, a scan is cheaper.
const maxDirty = 4096

// maxDirs limits the directories of a watch. It leaves half of a large inotify limit to the user's other programs.
var maxDirs = sync.OnceValue(func() int {
	text, _ := os.ReadFile("/proc/sys/fs/inotify/max_user_watches") // Only Linux has it.
	limit, _ := strconv.Atoi(strings.TrimSpace(string(text)))
	return max(limit/2, 8192) // the limit on small machines
})

// A Watch collects change notifications for a directory tree. They are only hints about what to check
// again. complete reports whether the whole tree is being watched.
type Watch struct {
	dir     string     // the path for the system
	rules   *nameRules // select the names to report; nil for all
	watcher *fsnotify.Watcher
	wake    chan struct{} // holds one token: there are changes
	done    chan struct{} // closed when the goroutine has ended

	mu          sync.Mutex
	changes     Changes         // guarded by mu
	failed      error           // guarded by mu; why directories are not watched
	directories map[string]bool // guarded by mu; watched directories, up to maxDirs
}

// Changes are what a watch has collected.
type Changes struct {
	Names       map[string]bool // changed files and directories; true if the name was removed or renamed
	Removed     []string        // some of the names that were removed, and not renamed
	directories map[string]bool // watched directories that were removed
	All         bool            // there are too many names, so everything has to be scanned
	// Stale means that a directory was renamed, or may have been. The system keeps watching it and
	// the directories in it, but under their old paths. So the watch has to be replaced.
	Stale bool
	// IsGone means that the top directory was removed or renamed.
	IsGone bool
}

func noChanges() Changes { return Changes{Names: map[string]bool{}, directories: map[string]bool{}} }

// NewWatch returns a Watch for all names in dir, or nil if this system has no usable notifications.
func NewWatch(dir string) (*Watch, error) {
	if !canWatch || virtual.Active() { // Blocking on notifications would stop virtual time.
		return nil, nil
	}
	return newWatch(dir, new(anyName))
}

// Changed has a signal when there may be something to Fetch.
func (w *Watch) Changed() <-chan struct{} { return w.wake }

// newWatch starts the goroutine that receives change notifications. It fails if the system does not
// support them, or its limit is reached.
func newWatch(dir string, rules *nameRules) (*Watch, error) {
	from, err := fsnotify.NewWatcher()
	if err != nil {
		return nil, nameLimit(err)
	}
	w := &Watch{
		dir: dir, rules: rules, watcher: from, wake: make(chan struct{}, 1), done: make(chan struct{}),
		changes: noChanges(), directories: map[string]bool{},
	}
	go w.forward()
	return w, nil
}

// Close ends the goroutine and waits for it.
func (w *Watch) Close() error {
	err := w.watcher.Close()
	<-w.done
	return err
}

// While changes keep coming, they are read for readPeriod, and then left to accumulate for readPause, so that
// one system call returns many. The scanner waits longer than that anyway.
const (
	readPeriod = 5 * time.Millisecond
	readPause  = minCheckInterval / 2
)

// forward passes on what the watcher reports, until it is closed.
func (w *Watch) forward() {
	defer close(w.done)
	events, errs := w.watcher.Events, w.watcher.Errors
	var resumed time.Time
	for events != nil || errs != nil {
		select {
		case ev, ok := <-events:
			if !ok {
				events = nil
				continue
			}
			w.take(ev)
			if time.Since(resumed) > readPeriod {
				time.Sleep(readPause)
				resumed = time.Now()
			}
		case _, ok := <-errs:
			if !ok {
				errs = nil
				continue
			}
			w.markMissed() // usually an overflow
		}
	}
}

// take records the name of one change, if files of that name are published.
func (w *Watch) take(ev fsnotify.Event) {
	rel, err := filepath.Rel(w.dir, ev.Name)
	if err != nil {
		w.markMissed()
		return
	}
	name := filepath.ToSlash(rel)
	left := ev.Has(fsnotify.Remove) || ev.Has(fsnotify.Rename)
	if !w.reports(name) && (name != "." || !left) {
		return
	}
	w.mu.Lock()
	c := &w.changes
	if name == "." {
		c.IsGone = true
		w.mu.Unlock()
		return
	}
	if left && w.directories[name] {
		// A later directory with that name needs a new watch. Its subdirectories have been removed first, unless it was renamed.
		delete(w.directories, name)
		c.directories[name] = true
		c.Stale = c.Stale || ev.Has(fsnotify.Rename)
	}
	if ev.Has(fsnotify.Remove) && len(c.Removed) < maxDirty {
		c.Removed = append(c.Removed, name)
	}
	if len(c.Names) < maxDirty {
		c.Names[name] = c.Names[name] || left
	} else {
		c.All = true
	}
	w.mu.Unlock()
	clock.Wake(w.wake)
}

func (w *Watch) reports(name string) bool {
	if w.rules == nil {
		return true
	}
	file, _ := w.rules.published(name)
	return w.rules.check(file) == nil
}

// markMissed records that changes were lost.
func (w *Watch) markMissed() {
	w.mu.Lock()
	w.changes.Stale = true
	w.mu.Unlock()
	clock.Wake(w.wake)
}

// Fetch returns the collected changes.
func (w *Watch) Fetch() Changes {
	w.mu.Lock()
	defer w.mu.Unlock()
	c := w.changes
	w.changes = noChanges()
	return c
}

// Add watches one directory, which may be ".". The caller must scan it afterwards, because only
// later changes are reported.
func (w *Watch) Add(name string) {
	w.mu.Lock()
	known := w.directories[name]
	full := len(w.directories) >= maxDirs()
	w.directories[name] = true // before the system can report that it was renamed
	w.mu.Unlock()
	if known {
		return
	}
	err := errTooMany
	if !full {
		err = w.watcher.Add(filepath.Join(w.dir, filepath.FromSlash(name)))
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if err != nil {
		w.failed = nameLimit(err)
		delete(w.directories, name)
	}
}

var errTooMany = errors.New("too many directories to watch")

// nameLimit adds the name of the relevant setting to the error for an exhausted watch limit. Linux
// misleadingly reports a full disk, or too many open files.
func nameLimit(err error) error {
	setting := ""
	switch {
	case runtime.GOOS != "linux" && runtime.GOOS != "android":
	case errors.Is(err, syscall.ENOSPC):
		setting = "fs.inotify.max_user_watches"
	case errors.Is(err, syscall.EMFILE):
		setting = "fs.inotify.max_user_instances, or the number of files that a process may open (ulimit -n)"
	}
	if setting == "" {
		return err
	}
	return fmt.Errorf("the system's limit on file watches has been reached: raise %s: %w", setting, err)
}

// restart prepares for a scan that adds every directory again, in case that works now.
func (w *Watch) restart() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.failed = nil
}

// Complete returns nil if every added directory is watched. Otherwise, it returns the
// reason, and only a scan finds all changes.
func (w *Watch) Complete() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.failed
}
