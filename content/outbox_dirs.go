package content

import (
	"os"
	"path/filepath"
	"sync"

	"github.com/zyremesh/go-zyre/internal/disk"
)

// outboxDirs looks up the directories of Options.Outbox, and remembers what it has reported.
type outboxDirs struct {
	root string // empty without Options.Outbox

	mu    sync.Mutex
	known map[string]disk.Access // guarded by mu; by name in the outbox
}

// get returns the access of a directory, if the outbox has it.
func (o *outboxDirs) get(name string) (disk.Access, bool) {
	if o.root == "" {
		return disk.Access{}, false
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if access, isKnown := o.known[name]; isKnown {
		return access, true
	}
	access, isDir := o.stat(name)
	if isDir {
		o.known[name] = access
	}
	return access, isDir
}

func (o *outboxDirs) stat(name string) (_ disk.Access, isDir bool) {
	info, err := os.Lstat(filepath.Join(o.root, filepath.FromSlash(name)))
	if err != nil || !info.IsDir() {
		return disk.Access{}, false
	}
	return disk.AccessOf(info), true
}

// check reports whether a directory differs from what get has returned for it. The name "." makes it
// forget the directories that were removed.
func (o *outboxDirs) check(name string) (hasChanged bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if name == "." {
		for dir := range o.known {
			if _, isDir := o.stat(dir); !isDir {
				delete(o.known, dir)
			}
		}
	}
	before, isKnown := o.known[name]
	if !isKnown {
		return false
	}
	now, isDir := o.stat(name)
	if isDir {
		o.known[name] = now
	}
	return isDir && now != before
}
