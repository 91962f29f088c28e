package content

import (
	"hash/maphash"
	"path"
	"sync"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
)

// announcedModes contains the permission bits that a mirror has last announced for each file and directory. An audit
// compares those with the source, and not the modes on disk, which the umask or the user may have changed. The zero
// value is ready, and safe for concurrent use.
type announcedModes struct {
	mu     sync.Mutex
	seed   maphash.Seed      // guarded by mu
	byName map[uint64]uint16 // guarded by mu; by hash, because names would take ten times the memory
}

// Limits of announcedModes, in bytes.
const (
	maxModeBytes = 64 << 20 // for all nodes with one key, including the names that they have deleted since
	modeBytes    = 40       // of one name, just after its map has grown
	modeStep     = 40 << 10 // growth of one table after which the limit is checked
)

// noteModes records the modes of an entry and its parents, if the sender is a mirror and the rules allow the name.
func (b *inbox) noteModes(name, modes string) {
	if b.mirror == nil || !b.rights.mayKnow(name) {
		return
	}
	trees := b.rights.trees()
	if trees == nil {
		trees = b.rights.makeTrees()
	}
	if hasGrown := trees.modes.add(name, modes); hasGrown {
		b.rights.c.limitAnnouncedModes(trees.owner, maxModeBytes)
	}
}

// add records modes, and reports whether the table has grown by another modeStep.
func (a *announcedModes) add(name, modes string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.byName == nil {
		a.seed = maphash.MakeSeed()
		a.byName = map[uint64]uint16{}
	}
	steps := len(a.byName) * modeBytes / modeStep
	for _, access := range disk.ParseModes(modes) {
		a.byName[maphash.String(a.seed, name)] = uint16(access.Mode.Perm())
		name = path.Dir(name)
	}
	return len(a.byName)*modeBytes/modeStep > steps
}

// limitAnnouncedModes empties the largest table of an owner that exceeds limit. The next audit has those modes
// announced again.
func (c *Content) limitAnnouncedModes(owner fairshare.Owner, limit int) {
	var largest *announcedModes
	var total, most int
	for _, value := range c.mirrorTrees.Range {
		trees := value.(*senderTrees)
		if trees.owner != owner {
			continue
		}
		size := trees.modes.size()
		total += size
		if size > most {
			largest = &trees.modes
			most = size
		}
	}
	if total > limit {
		largest.mu.Lock()
		defer largest.mu.Unlock()
		largest.byName = nil
	}
}

// size returns the table's memory, in bytes.
func (a *announcedModes) size() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return len(a.byName) * modeBytes
}

// of returns the permission bits of a name, or 0 if none were announced.
func (a *announcedModes) of(name string) int64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.byName == nil {
		return 0
	}
	return int64(a.byName[maphash.String(a.seed, name)])
}
