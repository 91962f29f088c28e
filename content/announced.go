package content

import (
	"hash/maphash"
	"path"
	"sync"

	"github.com/zyremesh/go-zyre/internal/disk"
)

// announcedModes contains the permission bits that a mirror has last announced for each file and directory. An audit
// compares those with the source, and not the modes on disk, which the umask or the user may have changed. The zero
// value is ready, and safe for concurrent use.
type announcedModes struct {
	mu     sync.Mutex
	seed   maphash.Seed      // guarded by mu
	byName map[uint64]uint16 // guarded by mu; by hash, because names would take ten times the memory
}

// noteModes records the modes of an entry and its parents, if the sender is a mirror.
func (b *inbox) noteModes(name, modes string) {
	if b.mirror == nil {
		return
	}
	trees := b.rights.trees()
	if trees == nil {
		trees = b.rights.makeTrees()
	}
	a := &trees.modes
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.byName == nil || len(a.byName) > maxAnnouncedModes { // The next audit has them announced again.
		a.seed = maphash.MakeSeed()
		a.byName = map[uint64]uint16{}
	}
	for _, access := range disk.ParseModes(modes) {
		a.byName[maphash.String(a.seed, name)] = uint16(access.Mode.Perm())
		name = path.Dir(name)
	}
}

// maxAnnouncedModes limits the names of one sender, including those that it has deleted since.
const maxAnnouncedModes = 1 << 20

// of returns the permission bits of a name, or 0 if none were announced.
func (a *announcedModes) of(name string) int64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.byName == nil {
		return 0
	}
	return int64(a.byName[maphash.String(a.seed, name)])
}
