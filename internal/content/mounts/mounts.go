// Package mounts tells files that were deleted from those whose file system was unmounted. It finds mount
// points only on Linux.
package mounts

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// listName is the file in a watched directory that lists the mount points below it, one relative path per
// line. It exists only if there have been any.
const listName = formats.StoreDir + "/mounts"

// listEnd is the last line of that file, which shows that it is complete.
const listEnd = "/end\n"

// maxKnown limits the remembered mount points outside the watched directory, which come and go on a host
// with containers.
const maxKnown = 4096

// A Watch remembers the mount points that it has seen. It is safe for concurrent use.
type Watch struct {
	dir     string      // without links, and with a final separator; empty if there is no directory
	hasLost atomic.Bool // some known mount point was not mounted at the last Update

	mu        sync.Mutex
	isMounted map[string]bool // guarded by mu; by absolute path
	isUnsaved bool            // guarded by mu; the known mount points in dir have changed
}

// Open returns a Watch that also knows the mount points that Save has recorded in dir, which may be empty.
// If that record cannot be read, it returns an error along with a Watch that knows only the present ones.
func Open(dir string) (w *Watch, err error) {
	w = &Watch{isMounted: map[string]bool{}}
	if real, linkErr := disk.RealPath(dir); linkErr == nil && dir != "" {
		w.dir = strings.TrimSuffix(real, "/") + "/"
		err = w.load()
	}
	w.Update()
	return w, err
}

func (w *Watch) load() error {
	text, err := disk.ReadFile(w.dir + listName)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	list, isComplete := strings.CutSuffix(string(text), listEnd)
	if err == nil && !isComplete {
		return fmt.Errorf("%s is %w: mount all file systems in that directory, and then remove this file", w.dir+listName, disk.ErrDamaged)
	}
	for line := range strings.Lines(list) {
		w.isMounted[w.dir+strings.TrimSuffix(line, "\n")] = false
	}
	return err
}

// Update reads the system's mount points, and reports whether those in the directory have changed.
func (w *Watch) Update() (hasChanged bool) { return w.set(Present()) }

// Present returns the set of the system's mount points.
func Present() map[string]bool {
	table, _ := os.ReadFile("/proc/self/mountinfo") // without it, no mount point is known to be present
	return parse(string(table))
}

// parse returns the mount points in the text of /proc/self/mountinfo.
func parse(table string) map[string]bool {
	points := map[string]bool{}
	for line := range strings.Lines(table) {
		fields := strings.SplitN(line, " ", 6)
		if len(fields) < 6 {
			continue
		}
		parts := strings.Split(fields[4], `\`) // each backslash begins an octal escape
		for i := 1; i < len(parts); i++ {
			if b, err := strconv.ParseUint(parts[i][:min(3, len(parts[i]))], 8, 8); err == nil {
				parts[i] = string([]byte{byte(b)}) + parts[i][min(3, len(parts[i])):]
			}
		}
		points[strings.Join(parts, "")] = true
	}
	return points
}

func (w *Watch) set(current map[string]bool) (hasChanged bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for point := range current {
		if _, isKnown := w.isMounted[point]; !isKnown {
			w.isMounted[point] = false
			w.isUnsaved = w.isUnsaved || w.contains(point)
		}
	}
	for point, was := range w.isMounted {
		w.isMounted[point] = current[point]
		if w.contains(point) {
			hasChanged = hasChanged || was != current[point]
		} else if !current[point] && len(w.isMounted) > len(current)+maxKnown {
			delete(w.isMounted, point)
		}
	}
	w.hasLost.Store(len(w.isMounted) > len(current))
	return hasChanged
}

func (w *Watch) contains(point string) bool { return w.dir != "" && strings.HasPrefix(point, w.dir) }

// Lost returns the mount point of a path if its file system was unmounted before the last Update, and
// otherwise "". A relative path is a slash-separated name in the directory. In an absolute one, symbolic links
// are followed.
func (w *Watch) Lost(path string) string {
	if !w.hasLost.Load() {
		return ""
	}
	top := "/"
	if filepath.IsAbs(path) {
		real, _ := fileguard.RealPath(path) // It also follows links to missing files.
		path = cmp.Or(real, path)
	} else {
		path = w.dir + path
		top = w.dir
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for ; len(path) > len(top); path = path[:max(0, strings.LastIndexByte(path, '/'))] {
		if isMounted, isKnown := w.isMounted[path]; isMounted {
			break
		} else if isKnown {
			return path
		}
	}
	return ""
}

// Reused returns the names of the former mount points in the directory that now have other content.
func (w *Watch) Reused() (names []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for point, isMounted := range w.isMounted {
		if isMounted || !w.contains(point) {
			continue
		}
		entries, _ := os.ReadDir(point) // it may be missing, as after udisks has unmounted it
		if info, err := os.Lstat(point); len(entries) > 0 || (err == nil && !info.IsDir()) {
			names = append(names, point[len(w.dir):])
		}
	}
	return names
}

// Forget makes a name of Reused an ordinary one.
func (w *Watch) Forget(name string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.isMounted, w.dir+name)
	w.isUnsaved = true
}

// Save records the mount points in the directory, which root must be, if they have changed. The caller must
// hold the directory's lock.
func (w *Watch) Save(root *os.Root) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.isUnsaved {
		return nil
	}
	err := disk.Replace(root, listName, 0o600, func(to io.Writer) error {
		var list []byte
		for point := range w.isMounted {
			if w.contains(point) && !strings.Contains(point, "\n") { // such a name is not published
				list = append(list, point[len(w.dir):]+"\n"...)
			}
		}
		_, err := to.Write(append(list, listEnd...))
		return err
	})
	w.isUnsaved = err != nil
	return err
}
