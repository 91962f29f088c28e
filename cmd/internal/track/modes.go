package track

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
)

// FILEMQ carries the mode of each file. Directories are mirrored directly, when the source's store
// scans them.

// makeDest creates the destination with the group and permissions of the source, unless it exists.
func makeDest(dest string, source disk.Access) error {
	if _, err := os.Lstat(dest); !errors.Is(err, fs.ErrNotExist) {
		return disk.MkdirAll(dest, 0o777) // fails unless it is a directory
	}
	if err := disk.MkdirAll(filepath.Dir(filepath.Clean(dest)), 0o777); err != nil {
		return err
	}
	// Avoid a chmod, which clears an inherited setgid bit unless the user is in the directory's group.
	if err := disk.MkdirAll(dest, source.Mode.Perm()&^source.GroupOnlyBits()|0o700); err != nil {
		return err
	}
	dir, err := os.Open(dest)
	if err != nil {
		return err
	}
	defer dir.Close() // opened read-only
	info, err := dir.Stat()
	if err == nil && disk.HasModes {
		has := disk.AccessOf(info)
		_, _ = dirRule(source, has).Apply(dir, has) // FAT has no modes
	}
	return err
}

// dirRule returns the rule for the existing copy of a directory.
func dirRule(source, has disk.Access) *disk.Copy {
	source.Mode |= 0o700
	return &disk.Copy{Source: source, IsMirror: true, Replaced: &has, Dir: has}
}

// checkRoots follows the modes of the source and of waiting directories, unless either directory was moved, which it reports.
func (c *trackedCopy) checkRoots(src *filestore.Store) (isMoved bool) {
	if src.Moved() != nil || c.Moved() != nil {
		return true
	}
	c.restrictRoot()
	c.checkOpenings()
	return false
}

// restrictRoot removes the permissions that the source lacks from the destination. It adds none, and
// leaves a sticky directory such as /tmp alone, because the destination may contain other files.
func (c *trackedCopy) restrictRoot() {
	root := c.receipts.Root()
	source, sourceErr := os.Stat(c.source)
	dest, destErr := root.Stat(".")
	if sourceErr != nil || destErr != nil || dest.Mode()&fs.ModeSticky != 0 {
		return
	}
	allowed := disk.AccessOf(source).ModeFor(disk.AccessOf(dest).Group) | 0o700
	if extra := dest.Mode().Perm() &^ allowed; extra != 0 {
		c.warnOnce("cannot set the permissions of a directory", root.Name(), disk.ChmodIn(root, ".", dest.Mode()&^extra))
	}
}

// warnOnce logs the first error for a name. err may be nil.
func (c *trackedCopy) warnOnce(what, name string, err error) {
	if err == nil {
		return
	}
	if _, hasWarned := c.warned.Swap(name, true); !hasWarned {
		c.log.Warn(what, "file", name, "error", err)
	}
}

// sourceDirMode returns the mode and group of a directory in the source.
func (c *trackedCopy) sourceDirMode(name string) (_ disk.Access, isDir bool) {
	info, err := os.Lstat(filepath.Join(c.source, filepath.FromSlash(name)))
	if err != nil {
		return disk.Access{}, false
	}
	return disk.AccessOf(info), info.IsDir()
}

// peek describes a name in the copy with a single system call. It follows a link in place of a parent, so any change
// needs a lookup of its own.
func (c *trackedCopy) peek(name string) (fs.FileInfo, error) {
	return os.Lstat(filepath.Join(c.receipts.Root().Name(), filepath.FromSlash(name)))
}

// keepsDir reports whether the source has a directory, or might have it. A pruner decides that itself.
func (c *trackedCopy) keepsDir(name string) bool {
	if c.pruner != nil || c.mounts.Lost(name) != "" || c.exclude.Match(name, true) {
		return true
	}
	info, err := c.sourceInfo(name)
	if err != nil {
		return !errors.Is(err, fs.ErrNotExist)
	}
	return info.IsDir()
}

// sourceInfo describes a name in the source. It follows no symbolic link, not even in place of a parent.
func (c *trackedCopy) sourceInfo(name string) (fs.FileInfo, error) {
	if dir := path.Dir(name); dir != "." {
		parent, err := c.sourceInfo(dir)
		if err != nil || !parent.IsDir() {
			return nil, cmp.Or(err, fs.ErrNotExist)
		}
	}
	return os.Lstat(filepath.Join(c.source, filepath.FromSlash(name)))
}

// withParents adds the current modes of the source's directories to those of a file. If a directory
// has just disappeared, the copy of it is private.
func (c *trackedCopy) withParents(e filemq.Entry) filemq.Entry {
	e.Modes = disk.WithParentModes(e.Path, e.Modes, func(dir string) (disk.Access, bool) {
		if mode, isDir := c.sourceDirMode(dir); isDir {
			return c.delayOpening(dir, mode), true
		}
		return disk.Access{Mode: 0o700, Group: disk.AnyGroup}, true
	})
	return e
}

// PreservesModes makes the FILEMQ client request modes.
func (c *trackedCopy) PreservesModes() bool { return true }

// SetModes changes the mode of a copy, unless the user has modified it. An identical file of the user
// can only lose permissions.
func (c *trackedCopy) SetModes(ctx context.Context, e filemq.Entry) error {
	c.noteFollowed(&e)
	if !disk.AreDirModes(e.Modes) && c.receipts.Get(e.Path).IsTombstone() {
		if c.lastCopied(e.Path).IsZero() && c.receipts.Missing(e.Path) { // It has been pruned since the client listed it.
			c.request(e.Path)
			return nil
		}
		e.ModTime = time.Time{}
		modes := disk.ParseModes(e.Modes)
		if info, err := c.receipts.Lstat(e.Path); err == nil && modes != nil {
			has := disk.AccessOf(info)
			has.Mode &= modes[0].ModeFor(has.Group)
			e.Modes = disk.FileModes(has)
		}
	}
	return c.receipts.SetModes(c.context(ctx), e, c.Store.SetModes)
}

// noteFollowed records that the mode of a file has arrived. Any other mode of its copy is then the user's.
func (c *trackedCopy) noteFollowed(e *filemq.Entry) {
	if modes := disk.ParseModes(e.Modes); len(modes) > 0 && !disk.AreDirModes(e.Modes) {
		c.followed.Store(e.Path, modes[0])
	}
}

// context returns the context for an operation that may create directories or change their modes.
func (c *trackedCopy) context(ctx context.Context) context.Context {
	return fileguard.WithSecrets(c.mirror.Context(ctx), c.mayBeSecret)
}

// mirrorDir copies a directory of the source with its mode, but without its entries. For the source
// itself, it removes the empty copies of the directories that are gone. It reports whether the copy was already right.
func (c *trackedCopy) mirrorDir(name string) (wasCurrent bool) {
	if name == "." {
		c.mounts.Update()
		if c.pruner != nil {
			c.pruner.isDue.Store(true)
		} else {
			c.Store.PruneDirs()
		}
		return true
	}
	mode, isDir := c.sourceDirMode(name)
	if isDir && c.adopts {
		c.warnOnce("cannot adopt a directory", name, c.Store.AdoptDir(context.Background(), name))
	}
	have, err := c.peek(name) // If a parent is a link, that directory differs already.
	switch {
	case !isDir:
		return false
	case err == nil && have.IsDir() && dirRule(mode, disk.AccessOf(have)).IsSetIn(disk.AccessOf(have)):
		return !c.adopts
	case err == nil && have.IsDir():
		if c.mounts.Update(); c.mounts.Lost(name) != "" {
			return false // the copy keeps the mode of the unmounted file system
		}
	}
	e := c.withParents(filemq.Entry{Path: name, Modes: disk.DirModes(c.delayOpening(name, mode))})
	ctx := context.Background()
	err = c.SetModes(ctx, e)
	if errors.Is(err, fs.ErrExist) {
		if isEarly := c.makeWay(ctx, name, true); isEarly {
			return false // The deletion copies the directory.
		}
		err = c.SetModes(ctx, e)
	}
	c.warnOnce("cannot copy a directory", name, err)
	return false
}

// mirrorTree copies a directory of the source and those below it, without their files. It returns the
// copies, and the empty directories that could not be copied, each with a final slash.
func (c *trackedCopy) mirrorTree(top string) (copied, missing []string) {
	source := os.DirFS(c.source)
	// The source's store reports the directories that cannot be read.
	_ = fs.WalkDir(source, top, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return nil
		}
		if strings.EqualFold(entry.Name(), path.Dir(transfer.ReceiptsName)) || c.exclude.Match(name, true) {
			return fs.SkipDir
		}
		c.mirrorDir(name)
		if info, err := c.receipts.Lstat(name); err == nil && info.IsDir() {
			copied = append(copied, name+"/")
			return nil
		}
		if entries, err := fs.ReadDir(source, name); err == nil && len(entries) == 0 {
			missing = append(missing, name+"/")
		}
		return nil
	})
	return copied, missing
}
