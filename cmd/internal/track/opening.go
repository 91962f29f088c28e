package track

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"sync"

	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// Users remove a secret from a private directory before they give others access to it. The copy must do both
// in that order too, although it learns of a new mode sooner than of a deletion.

// viewBits are the permissions with which other users see the contents of a directory.
const viewBits = 0o055

// maxStalledChecks limits how many checks in a row, one per checkInterval, a directory stays closed without a
// deletion. Some copies are never deleted, such as those that the user has modified.
const maxStalledChecks = 15

// An opening is a directory of the copy that is to gain viewBits.
type opening struct {
	orphans int // the copies in it that have yet to be deleted; 0 once it may open
	stalled int // the checks since that number has changed
}

// openings contains the directories that are more private in the copy than in the source. Its zero value is empty.
type openings struct {
	mu   sync.Mutex
	dirs map[string]opening // guarded by mu
}

func (o *openings) get(dir string) (_ opening, isKnown bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	state, isKnown := o.dirs[dir]
	return state, isKnown
}

func (o *openings) set(dir string, state opening) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.dirs == nil {
		o.dirs = map[string]opening{}
	}
	o.dirs[dir] = state
}

func (o *openings) forget(dir string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	delete(o.dirs, dir)
}

// waiting returns the directories that may not open yet.
func (o *openings) waiting() map[string]opening {
	o.mu.Lock()
	defer o.mu.Unlock()
	dirs := maps.Clone(o.dirs)
	maps.DeleteFunc(dirs, func(_ string, state opening) bool { return state.orphans == 0 })
	return dirs
}

// delayOpening returns what the copy of a directory may have of the source's access now.
func (c *trackedCopy) delayOpening(dir string, source disk.Access) disk.Access {
	// This runs for each parent of each file, so it avoids the system calls of a root. A link can only cause a delay.
	have, err := os.Lstat(filepath.Join(c.receipts.Root().Name(), filepath.FromSlash(dir)))
	if err != nil || !have.IsDir() || source.Mode&viewBits&^have.Mode() == 0 {
		c.openings.forget(dir)
		return source
	}
	state, isKnown := c.openings.get(dir)
	if !isKnown {
		state.orphans = c.countOrphans(dir)
		c.openings.set(dir, state)
	}
	if state.orphans > 0 {
		source.Mode &^= viewBits &^ have.Mode()
	}
	return source
}

// countOrphans counts the copies below a directory that the source no longer has. It skips private directories,
// which wait for their own.
func (c *trackedCopy) countOrphans(top string) (count int) {
	// The copy's store reports the directories that cannot be read.
	_ = fs.WalkDir(c.receipts.Root().FS(), top, func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || name == top:
		case entry.IsDir():
			if info, err := entry.Info(); err != nil || info.Mode()&viewBits == 0 {
				return fs.SkipDir
			}
		case c.isOrphan(name):
			count++
		}
		return nil
	})
	return count
}

// checkOpenings opens the directories whose deletions are complete or have stalled.
func (c *trackedCopy) checkOpenings() {
	for dir, before := range c.openings.waiting() {
		now := opening{orphans: c.countOrphans(dir)}
		if now.orphans == before.orphans {
			now.stalled = before.stalled + 1
		}
		if now.orphans == 0 || now.stalled >= maxStalledChecks {
			c.open(dir)
		} else {
			c.openings.set(dir, now)
		}
	}
}

// finishOpenings opens the directories that still wait after the last deletion of a run. If the run has failed,
// it opens only those that have lost their copies.
func (c *trackedCopy) finishOpenings(hasFailed bool) error {
	var opened []string
	for dir := range c.openings.waiting() {
		if !hasFailed || c.countOrphans(dir) == 0 {
			c.open(dir)
			opened = append(opened, dir+"/")
		}
	}
	return hooks.Of(c.Store).AwaitFlushed(opened...)
}

func (c *trackedCopy) open(dir string) {
	c.openings.set(dir, opening{})
	c.mirrorDir(dir)
	c.openings.forget(dir)
}
