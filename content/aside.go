package content

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// asideDir contains the local files that were in the way of a mirror, in a subdirectory for each second.
const asideDir = ".filemq/aside"

// mayMoveAside reports whether a name is that of a local file in a tree that the sender mirrors, and the inbox
// lets the sender's version take its place.
func (b *inbox) mayMoveAside(name string) bool {
	if b.mirror == nil || !b.rights.c.opt.Overwrite || b.senders.Get(name).Sender != "" {
		return false
	}
	top, _ := topOf(name) // Without one, there is no owner.
	if owner := hooks.Of(b.Store).TreeOwner(top); owner == "" || owner == localUser {
		return false
	}
	info, err := b.senders.Lstat(name)
	isFile := err == nil && (info.Mode().IsRegular() || info.Mode().Type() == fs.ModeSymlink)
	return isFile && cmp.Or(b.rights.refusal(name), b.rights.checkTree(name), b.Conflict(name)) == nil
}

// moveParentAside is makeWay for a mirror. It handles only a local file in place of dir or one of its parents. The
// sender has its own copies removed beforehand, because only it knows which of them are excluded.
func (b *inbox) moveParentAside(dir string) error {
	b.rights.c.movingAside.Lock() // Otherwise, the directory that replaces the file could be moved too.
	defer b.rights.c.movingAside.Unlock()
	for ; dir != "."; dir = path.Dir(dir) {
		if b.mayMoveAside(dir) {
			return b.moveAside(dir)
		}
	}
	return errors.New("the mirror cannot delete what is in the way, so remove it")
}

// moveAside moves a local file to asideDir, and returns once it would be found there after a power cut.
func (b *inbox) moveAside(name string) error {
	root := b.senders.Root()
	to := path.Join(asideDir, time.Now().UTC().Format("20060102-150405"), name)
	err := fs.ErrExist // The next attempt has another directory.
	if _, lookup := b.senders.Lstat(to); errors.Is(lookup, fs.ErrNotExist) {
		err = root.MkdirAll(filepath.FromSlash(path.Dir(to)), 0o700)
	}
	if err == nil {
		err = root.Rename(filepath.FromSlash(name), filepath.FromSlash(to))
	}
	if err != nil {
		return fmt.Errorf("a local file has this name, and cannot be moved aside, so remove it: %w", err)
	}
	b.rights.c.log.Warn("moved a local file aside, because the mirror's source has that name too", "file", name, "to", to)
	for dir := path.Dir(to); err == nil && dir != "."; dir = path.Dir(dir) {
		err = disk.FlushDirIn(root, filepath.FromSlash(dir))
	}
	return err
}
