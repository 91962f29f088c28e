package track

import (
	"crypto/sha256"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// Users remove a secret from a private directory before they give others access to it. The copy must do both
// in that order too, although it learns of a new mode sooner than of a deletion. A secret that they restrict or replace
// causes no wait, because the store closes its old copy.

// viewBits are the permissions with which other users see the contents of a directory.
const viewBits = 0o055

// maxStalledChecks limits how many checks in a row, one per checkInterval, a directory stays closed without a
// deletion. It applies when a deletion keeps failing.
const maxStalledChecks = 15

// An opening is a directory of the copy that is to gain viewBits.
type opening struct {
	// orphans are the copies that the source had lost when the directory opened there, and that have yet to be deleted.
	// Later deletions do not count, because those files were not private.
	orphans []string
	stalled int // the checks since one of them was deleted
}

// openings contains the directories that are more private in the copy than in the source. Its zero value is empty.
type openings struct {
	mu   sync.Mutex
	dirs map[string]opening // guarded by mu

	touched sync.Map // see noteTouched; the disk.Version of each source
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
	maps.DeleteFunc(dirs, func(_ string, state opening) bool { return len(state.orphans) == 0 })
	return dirs
}

// delayOpening returns what the copy of a directory may have of the source's access now.
func (c *trackedCopy) delayOpening(dir string, source disk.Access) disk.Access {
	have, err := c.peek(dir) // A link can only cause a delay.
	if err != nil || !have.IsDir() || source.Mode&viewBits&^have.Mode() == 0 {
		c.openings.forget(dir)
		return source
	}
	state, isKnown := c.openings.get(dir)
	if !isKnown {
		state.orphans = c.findOrphans(dir)
		c.openings.set(dir, state)
	}
	if len(state.orphans) > 0 {
		source.Mode &^= viewBits &^ have.Mode()
	}
	return source
}

// findOrphans returns the copies below a directory that are to be deleted. It skips private directories, which
// wait for their own.
func (c *trackedCopy) findOrphans(top string) (orphans []string) {
	// The copy's store reports the directories that cannot be read.
	_ = fs.WalkDir(c.receipts.Root().FS(), top, func(name string, entry fs.DirEntry, err error) error {
		switch name = c.receipts.SpellingOf(name); {
		case err != nil || name == top:
		case entry.IsDir():
			if info, err := entry.Info(); err != nil || info.Mode()&viewBits == 0 {
				return fs.SkipDir
			}
		case c.willDelete(name):
			orphans = append(orphans, name)
		default:
			c.noteTouched(name)
		}
		return nil
	})
	return orphans
}

// mayBeSecret reports whether the source of a copy has fewer permissions, may have other content, or is gone.
func (c *trackedCopy) mayBeSecret(name string) bool {
	have, err := c.receipts.Lstat(name)
	if err != nil || c.receipts.Get(name).Digest().IsZero() || c.exclude.Match(name, false) || c.mounts.Lost(name) != "" {
		return false
	}
	source, err := c.sourceInfo(name)
	if err != nil || source.Mode().Type() != have.Mode().Type() || have.Mode()&^source.Mode()&0o077 != 0 {
		return true
	}
	touched, _ := c.openings.touched.Load(name)
	return !looksEqual(source, have) && touched != disk.VersionOf(source)
}

func looksEqual(a, b fs.FileInfo) bool { return a.Size() == b.Size() && a.ModTime().Equal(b.ModTime()) }

// noteTouched records if a source looks changed, but still has the content that was copied. No update would follow to
// open that copy again.
func (c *trackedCopy) noteTouched(name string) {
	have, err := c.receipts.Lstat(name)
	source, sourceErr := c.sourceInfo(name)
	receipt := c.receipts.Get(name)
	if err != nil || sourceErr != nil || !source.Mode().IsRegular() || looksEqual(source, have) || receipt.Digest().IsZero() {
		return
	}
	if source.Size() != have.Size() && c.isUnmodified(name) {
		return
	}
	file, err := os.Open(filepath.Join(c.source, filepath.FromSlash(name)))
	if err != nil {
		return
	}
	defer file.Close() // opened read-only
	sum := sha256.New()
	if _, err := io.Copy(sum, file); err == nil && receipt.Covers(filemq.SHA256(sum.Sum(nil))) {
		c.openings.touched.Store(name, disk.VersionOf(source))
	}
}

// remaining returns those of the orphans that have yet to be deleted.
func (c *trackedCopy) remaining(orphans []string) []string {
	return slices.DeleteFunc(slices.Clone(orphans), func(name string) bool { return !c.willDelete(name) })
}

// willDelete reports whether this run is going to delete a copy. It reads no file, so it may return true until
// both stores have read theirs.
func (c *trackedCopy) willDelete(name string) bool {
	isDisplaced := c.isDisplaced(name)
	if !isDisplaced && !c.isOrphan(name) {
		return false
	}
	switch src := c.src.Load(); {
	case !c.isUnmodified(name) || c.exclude.Match(name, false) || c.mounts.Lost(name) != "":
		return false
	case isDisplaced:
		return c.pruner == nil || c.pruner.mayClear([]string{name})
	case c.pruner != nil:
		return c.receipts.Get(name).Mirror == c.mirror.MarkOf(name)
	case src != nil: // It deletes only the files of which it has a record.
		original, isPublished := src.Indexed(name)
		return isPublished || original.IsDeleted
	}
	return true
}

// isDisplaced reports whether the source has a directory in place of a file, or a file in place of one of its parents.
func (c *trackedCopy) isDisplaced(name string) bool {
	for at := name; at != "."; at = path.Dir(at) {
		if info, err := c.sourceInfo(at); err == nil {
			isOtherKind := (at == name && info.IsDir()) || (at != name && c.isFile(info.Mode()))
			return isOtherKind && !c.exclude.Match(at, info.IsDir())
		}
	}
	return false
}

// isUnmodified reports whether a name is that of a copy in which the store has found no change.
func (c *trackedCopy) isUnmodified(name string) bool {
	receipt := c.receipts.Get(name)
	info, err := c.receipts.Lstat(name)
	if err != nil || !c.isFile(info.Mode()) || receipt.Digest().IsZero() {
		return false
	}
	have, isIndexed := c.Store.Indexed(name)
	return !isIndexed || !describes(&have.Entry, info) || receipt.Covers(have.Entry.SHA256)
}

// checkOpenings opens the directories whose deletions are complete or have stalled.
func (c *trackedCopy) checkOpenings() {
	for dir, before := range c.openings.waiting() {
		now := opening{orphans: c.remaining(before.orphans)}
		if len(now.orphans) == len(before.orphans) {
			now.stalled = before.stalled + 1
		}
		if len(now.orphans) == 0 || now.stalled >= maxStalledChecks {
			c.open(dir)
		} else {
			c.openings.set(dir, now)
		}
	}
}

// finishOpenings opens the directories that still wait after the last deletion of a run. If some
// deletions are left for the next run, it opens only the directories that have lost their orphans.
func (c *trackedCopy) finishOpenings(hasDeletionsLeft bool) error {
	var opened []string
	for dir, state := range c.openings.waiting() {
		if !hasDeletionsLeft || len(c.remaining(state.orphans)) == 0 {
			c.open(dir)
			opened = append(opened, dir+"/")
		}
	}
	return c.Store.AwaitFlushed(opened...)
}

func (c *trackedCopy) open(dir string) {
	c.openings.set(dir, opening{})
	c.mirrorDir(dir)
	c.openings.forget(dir)
}
