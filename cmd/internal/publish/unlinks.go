package publish

import (
	"maps"
	"path"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
)

// maxWatchedDirs leaves most of the system's watches to the outbox, which needs them more.
const maxWatchedDirs = 1000

// unlinks learns from the system which names were removed. Listings alone cannot tell a deletion next to a new file
// from a rename that an editor's save has followed. The zero value is ready to use.
type unlinks struct {
	watcher *filestore.Watch      // has names below "/"; nil if the system reports no changes
	dirs    map[string]watchedDir // by their names in watcher
	// previous stays open until the next listing, because its watcher may still be reading earlier removals.
	previous *unlinks
}

type watchedDir struct {
	name string // as published
	id   fileID
}

// watch selects the watched directories. If those have changed, it replaces the watcher, which would report a renamed
// one under its old path. Call fetch before each call.
func (u *unlinks) watch(sources []dirSource) {
	u.previous.close()
	u.previous = nil
	dirs := map[string]watchedDir{}
	for _, dir := range sources[:min(len(sources), maxWatchedDirs)] {
		resolved := disk.ResolveExisting(dir.at)
		dirs[path.Join(".", resolved)] = watchedDir{dir.name, identify(resolved)}
	}
	isSame := func(a, b watchedDir) bool { return a.name == b.name && a.id.is(b.id) }
	if maps.EqualFunc(dirs, u.dirs, isSame) {
		return
	}
	*u = unlinks{dirs: dirs, previous: new(*u)}
	u.watcher, _ = filestore.NewWatch("/") // Without it, more copies stay.
	if u.watcher == nil {
		return
	}
	for watched := range dirs {
		u.watcher.Add(watched)
	}
}

// fetch returns the published names that were removed since the last call.
func (u *unlinks) fetch() (names []string) {
	if u.previous != nil {
		names = u.previous.fetch()
	}
	if u.watcher == nil {
		return names
	}
	for _, name := range u.watcher.Fetch().Removed {
		names = append(names, path.Join(u.dirs[path.Dir(name)].name, path.Base(name)))
	}
	return names
}

func (u *unlinks) close() {
	if u == nil {
		return
	}
	u.previous.close()
	if u.watcher != nil {
		_ = u.watcher.Close() // notifications stop even if closing fails
	}
}
