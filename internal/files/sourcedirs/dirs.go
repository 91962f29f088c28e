// Package sourcedirs follows the modes of the directories in a published directory.
package sourcedirs

import (
	"os"
	"path/filepath"
	"sync"

	"github.com/zyremesh/go-zyre/internal/disk"
)

// Dirs looks up the directories below Root, and remembers what it has reported. It is safe for concurrent use.
type Dirs struct {
	Root string // if it is empty, there are no directories

	mu    sync.Mutex
	known map[string]disk.Access // guarded by mu; by slash-separated name
}

// Get returns the access of a directory, if there is one of that name.
func (d *Dirs) Get(name string) (disk.Access, bool) {
	if d.Root == "" {
		return disk.Access{}, false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if access, isKnown := d.known[name]; isKnown {
		return access, true
	}
	access, isDir := d.stat(name)
	if d.known == nil {
		d.known = map[string]disk.Access{}
	}
	if isDir {
		d.known[name] = access
	}
	return access, isDir
}

func (d *Dirs) stat(name string) (_ disk.Access, isDir bool) {
	info, err := os.Lstat(filepath.Join(d.Root, filepath.FromSlash(name)))
	if err != nil || !info.IsDir() {
		return disk.Access{}, false
	}
	return disk.AccessOf(info), true
}

// Check reports whether a directory differs from what Get has returned for it. The name "." makes it
// forget the directories that were removed.
func (d *Dirs) Check(name string) (hasChanged bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if name == "." {
		for dir := range d.known {
			if _, isDir := d.stat(dir); !isDir {
				delete(d.known, dir)
			}
		}
	}
	before, isKnown := d.known[name]
	if !isKnown {
		return false
	}
	now, isDir := d.stat(name)
	if isDir {
		d.known[name] = now
	}
	return isDir && now != before
}
