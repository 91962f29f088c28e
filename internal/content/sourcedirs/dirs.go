// Package sourcedirs follows the modes of the directories in a published directory.
package sourcedirs

import (
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// Dirs looks up the directories below Root, and remembers what it has reported. It is safe for concurrent use.
type Dirs struct {
	Root string // if it is empty, there are no directories

	limits sync.Map // for each link, the disk.Access of the directories that lead to its target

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
	stat := os.Lstat
	if name == "." {
		stat = os.Stat // Root may be a link.
	}
	info, err := stat(filepath.Join(d.Root, filepath.FromSlash(name)))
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

// NoteTarget records that the entry of a name is at the path at, and has the content of file. If it is a symbolic link
// or a link file, the directories of its target protect it too, except for those that also contain the entry.
func (d *Dirs) NoteTarget(name, at, file string) {
	if info, err := os.Lstat(file); err != nil || (at == file && info.Mode().IsRegular()) {
		d.limits.Delete(name)
		return
	}
	d.limits.Store(name, LimitOf(at, file))
}

// LimitOf returns the access that the directories of file allow, except for those that also contain the path at.
func LimitOf(at, file string) disk.Access {
	own := disk.ResolveExisting(filepath.Dir(at))
	limit := disk.Access{Mode: fs.ModePerm, Group: disk.AnyGroup}
	for dir := filepath.Dir(disk.ResolveExisting(file)); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if rel, err := filepath.Rel(dir, own); err == nil && filepath.IsLocal(rel) {
			break
		}
		if info, err := os.Stat(dir); err == nil {
			limit = limit.Behind(disk.AccessOf(info))
		}
	}
	return limit
}

// FileModes returns the modes of a file without the permissions that the directories of its target withhold.
func (d *Dirs) FileModes(name, modes string) string {
	value, _ := d.limits.Load(name)
	limit, isLink := value.(disk.Access)
	if !isLink || modes == "" {
		return modes
	}
	return disk.FileModes(disk.ParseModes(modes)[0].Behind(limit))
}
