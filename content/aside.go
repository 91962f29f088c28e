package content

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/disk/fileguard"
	"github.com/zyremesh/go-zyre/internal/disk/mounts"
	"github.com/zyremesh/go-zyre/internal/files/treeentry"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// asideDir contains the local files that were in the way of a mirror, in a subdirectory for each second.
const asideDir = ".filemq/aside"

var errMountPoint = errors.New("a mount point is in the way, and the mirror cannot move it: unmount it")

// movesAside reports whether the user's files give way to the sender's, without being lost.
func (b *inbox) movesAside() bool { return b.mirror != nil && b.rights.c.opt.Overwrite }

// isMovable reports whether an entry is the user's, and the sender may have it moved aside. In place of a copy,
// it could otherwise be overwritten. Anywhere else, it must be in a tree that a sender has created.
func (b *inbox) isMovable(name string) bool {
	if b.senders.Get(name).Sender != "" {
		return b.isOwnCopy(name) && b.rights.refusal(name) == nil
	}
	top, _ := topOf(name) // Without one, there is no owner.
	if owner := hooks.Of(b.Store).TreeOwner(top); owner == "" || owner == localUser {
		return false
	}
	return cmp.Or(b.rights.refusal(name), b.rights.checkTree(name)) == nil
}

// mayMoveAside reports whether a name is that of a local file, and the sender's version may take its place.
func (b *inbox) mayMoveAside(name string) bool {
	if !b.movesAside() || b.senders.Get(name).Sender != "" || !b.isMovable(name) {
		return false
	}
	return !b.senders.Missing(name) && b.Conflict(name) == nil
}

// savesEdit reports whether a modified copy with the content present is moved aside for next. Only a file is
// overwritten, and only by a file.
func (b *inbox) savesEdit(name string, present, next filemq.SHA256) bool {
	if !b.movesAside() || present.IsZero() || present == next {
		return false
	}
	r := b.senders.Get(name)
	return !r.Covers(present) && (r.MayBeLink() || treeentry.IsLink(next))
}

// checkMovable returns an error if an obstacle cannot be moved as a whole.
func (b *inbox) checkMovable(name string) error {
	if hooks.Of(b.Store).IsMisspelled(name) { // The receipts of what it contains have other names.
		return fileguard.ErrForeign
	}
	present, _ := mounts.Open("") // Without a directory, it cannot fail.
	inbox, err := filepath.Abs(b.rights.c.opt.Inbox)
	top := filepath.Join(disk.ResolveExisting(inbox), name) + "/"
	for point := range present.Points() {
		if strings.HasPrefix(point+"/", top) {
			return errMountPoint
		}
	}
	return err
}

// clearAside is like fileguard.Rule.Clear, but moves aside what it may not delete. One rename does that, so it
// also keeps the files that the user writes meanwhile.
func (b *inbox) clearAside(o fileguard.Obstacles, release func(dir string), remove func(file string) error) error {
	moved := o.Local
	for _, file := range o.Files {
		if err := remove(file); errors.Is(err, fileguard.ErrChanged) || errors.Is(err, filemq.ErrChanged) {
			moved = append(moved, file)
		} else if err != nil {
			return err
		}
	}
	releaseAll := func() {
		for _, dir := range slices.Backward(o.Dirs) {
			release(dir)
		}
	}
	releaseAll()
	top := o.Top()
	b.rights.c.movingAside.Lock() // Otherwise, the entry that has replaced the obstacle could be moved too.
	defer b.rights.c.movingAside.Unlock()
	if top == "" || b.senders.Missing(top) || b.senders.IsDir(top) != (len(o.Dirs) > 0) {
		return nil
	}
	if len(o.Files) == 0 && !b.isMovable(top) { // It has only directories, which are not the sender's.
		return fileguard.ErrForeign
	}
	if err := b.moveAside(top); err != nil {
		return err
	}
	releaseAll() // That forgets their records.
	var freed []fileguard.Receipt
	for _, name := range moved {
		if b.senders.Get(name).Sender != "" {
			b.notifyDeleted(name)
		}
		freed = append(freed, fileguard.Receipt{Name: name})
	}
	return b.senders.Put(freed...)
}

// moveAside moves a local file or directory to asideDir, and returns once it would be found there after a power cut.
func (b *inbox) moveAside(name string) error {
	root := b.senders.Root()
	dir := path.Join(asideDir, time.Now().UTC().Format("20060102-150405"))
	to := path.Join(dir, name)
	for n := 2; b.isTaken(to); n++ {
		to = path.Join(fmt.Sprint(dir, "-", n), name)
	}
	err := root.MkdirAll(filepath.FromSlash(path.Dir(to)), 0o700)
	if err == nil {
		err = root.Rename(filepath.FromSlash(name), filepath.FromSlash(to))
	}
	if err != nil {
		return fmt.Errorf("local files are in the way, and cannot be moved aside, so move them yourself: %w", err)
	}
	b.rights.c.log.Warn("moved local files aside, because the mirror's source needs their name", "file", name, "to", to)
	for dir := path.Dir(to); err == nil && dir != "."; dir = path.Dir(dir) {
		err = disk.FlushDirIn(root, filepath.FromSlash(dir))
	}
	return err
}

// isTaken reports whether an entry below asideDir has a name, or is in the place of one of its directories.
func (b *inbox) isTaken(name string) bool {
	_, err := b.senders.Lstat(name)
	return b.senders.IsDir(asideDir) && (err == nil || errors.Is(err, syscall.ENOTDIR))
}
