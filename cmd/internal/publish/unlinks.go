package publish

import (
	"path"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
)

// maxWatchedDirs leaves most of the system's watches to the outbox, which needs them more.
const maxWatchedDirs = 1000

// unlinks learns from the system which names were removed. Listings alone cannot tell a deletion next to a new file
// from a rename that an editor's save has followed. The zero value is ready to use.
type unlinks struct {
	watcher *filestore.Watch  // has names below "/"; nil if the system reports no changes
	names   map[string]string // the published name of each directory, by its name in watcher
	removed []string          // the names that fetch has yet to return
}

// watch replaces the watched directories. The system would report a renamed one under its old path.
func (u *unlinks) watch(dirs []dirSource) {
	old := *u
	*u = unlinks{names: map[string]string{}}
	dirs = dirs[:min(len(dirs), maxWatchedDirs)]
	if len(dirs) > 0 {
		u.watcher, _ = filestore.NewWatch("/") // Without it, more copies stay.
	}
	for i := 0; u.watcher != nil && i < len(dirs); i++ {
		watched := path.Join(".", disk.ResolveExisting(dirs[i].at))
		u.names[watched] = dirs[i].name
		u.watcher.Add(watched)
	}
	u.removed = old.fetch() // last, so that no removal is missed
	old.close()
}

// fetch returns the published names that were removed since the last call.
func (u *unlinks) fetch() []string {
	names := u.removed
	u.removed = nil
	if u.watcher == nil {
		return names
	}
	for _, name := range u.watcher.Fetch().Removed {
		names = append(names, path.Join(u.names[path.Dir(name)], path.Base(name)))
	}
	return names
}

func (u *unlinks) close() {
	if u.watcher != nil {
		_ = u.watcher.Close() // notifications stop even if closing fails
	}
}
