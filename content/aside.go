package content

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/mounts"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// asideDir contains the local files that were in the way of a mirror, in a subdirectory for each second.
const asideDir = formats.StoreDir + "/aside"

var errMountPoint = errors.New("a mount point is in the way, and the mirror cannot move it: unmount it")

// inTheWay returns the error for obstacles that a mirror can neither delete nor move.
func (b *inbox) inTheWay() error {
	const text = "files that the mirror cannot delete are in the way: move them elsewhere"
	if b.movesAside() {
		return errors.New(text)
	}
	return errors.New(text + ", or use zyre receive --overwrite, which moves your own files aside")
}

// movesAside reports whether the user's files give way to the sender's, without being lost.
func (b *inbox) movesAside() bool { return b.mirror != nil && b.rights.c.opt.Overwrite }

// isMovable reports whether an entry is the user's, and the sender may have it moved aside. In place of a copy,
// it could otherwise be overwritten. Anywhere else, it must be in a tree that a sender has created.
func (b *inbox) isMovable(name string) bool {
	if b.senders.Get(name).Sender != "" {
		return b.isOwnCopy(name) && b.rights.refusal(name) == nil
	}
	top, _ := topOf(name) // Without one, there is no owner.
	if owner := b.Store.TreeOwner(top); owner == "" || owner == localUser {
		return false
	}
	return cmp.Or(b.rights.refusal(name), b.rights.checkTree(name)) == nil
}

// mayMoveAside reports whether a name is that of a local file, and the sender's version may take its place.
func (b *inbox) mayMoveAside(name string) bool {
	if !b.movesAside() || b.senders.Get(name).Sender != "" || !b.isMovable(name) {
		return false
	}
	return !b.senders.Missing(name) && b.Conflict(name) == nil && !b.isHostsLink(name)
}

var errHostsLink = errtext.New("a link that leads out of the adopted directory stays as it is: leave it out with --exclude, or remove it at the receiver",
	fileguard.ErrForeign)

// isHostsLink reports whether a name is that of the user's link from an adopted tree to the rest of this host, such as the
// interpreter of a virtualenv. The sender may have the same link, and send a file only because it cannot send that.
func (b *inbox) isHostsLink(name string) bool {
	return b.senders.Get(name).Sender == "" && b.Store.Limit(name).IsAdopted && b.leadsOutside(name)
}

// leadsOutside reports whether a name is that of a link that may leave its top directory.
func (b *inbox) leadsOutside(name string) bool {
	target, err := b.senders.Root().Readlink(filepath.FromSlash(name))
	if err != nil {
		return false
	}
	top, _ := topOf(name) // Without one, nothing is inside.
	_, isInside := treeentry.Resolve(top, name, filepath.ToSlash(target))
	return !isInside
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
	if b.Store.IsMisspelled(name) { // The receipts of what it contains have other names.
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

// moveObstacles moves aside what prevents the creation of name, unless that includes an unmodified copy. One rename does
// that, so it also keeps the files that the user writes meanwhile.
func (b *inbox) moveObstacles(ctx context.Context, name string, isDir bool) error {
	o, err := b.obstacles(name, isDir)
	top := o.Top()
	mustStay := func(file string) bool {
		if b.isEdited(ctx, file) {
			return !b.movesAside()
		}
		return !b.mayBeAnothers(file)
	}
	if err != nil || top == "" || slices.ContainsFunc(o.Files, mustStay) {
		return b.inTheWay()
	}
	isUsersDir := func(dir string) bool {
		isOwn, _ := b.Store.OwnsDir(b.asOwner(ctx), dir)
		return !isOwn && b.movesAside() && b.isMovable(dir)
	}
	if hasOnlyDirs := len(o.Files)+len(o.Local) == 0; hasOnlyDirs && !slices.ContainsFunc(o.Dirs, isUsersDir) {
		return b.inTheWay()
	}
	unlock, _, err := b.lockPath(ctx, top, filemq.SHA256{})
	if err != nil {
		return err
	}
	defer unlock(false)
	err = cmp.Or(b.checkMovable(top), b.Moved())
	for i := 0; i < len(o.Files) && err == nil; i++ { // as in removeObstacle
		err = b.askGate(ctx, o.Files[i], filemq.SHA256{}, true)
	}
	b.rights.c.movingAside.Lock() // Otherwise, the entry that has replaced the obstacle could be moved too.
	defer b.rights.c.movingAside.Unlock()
	if isGone := b.senders.Missing(top) || b.senders.IsDir(top) != (len(o.Dirs) > 0); err != nil || isGone {
		return err
	}
	if err := b.moveAside(top); err != nil {
		return err
	}
	return b.forget(ctx, o)
}

// forget removes the records of obstacles that are gone.
func (b *inbox) forget(ctx context.Context, o fileguard.Obstacles) error {
	for _, dir := range o.Dirs {
		b.Store.ReleaseDir(b.asOwner(ctx), dir)
	}
	var freed []fileguard.Receipt
	var copies []string
	for _, name := range slices.Concat(o.Files, o.Local) {
		if b.senders.Get(name).Sender != "" {
			copies = append(copies, name)
		}
		freed = append(freed, fileguard.Receipt{Name: name})
	}
	err := b.senders.Put(freed...)
	for _, name := range copies {
		b.notifyDeleted(name)
	}
	return err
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
		err = move(root, filepath.FromSlash(name), filepath.FromSlash(to))
	}
	if err != nil {
		for dir := path.Dir(to); dir != asideDir; dir = path.Dir(dir) {
			if b.senders.IsDir(dir) {
				_ = root.Remove(filepath.FromSlash(dir)) // It stays unless it is empty.
			}
		}
		return fmt.Errorf("local files are in the way, and cannot be moved aside, so move them yourself: %w", err)
	}
	b.rights.c.log.Warn("moved local files aside, because the mirror's source needs their name", "file", name, "to", filepath.Join(root.Name(), to))
	for dir := path.Dir(to); err == nil && dir != "."; dir = path.Dir(dir) {
		err = disk.FlushDirIn(root, filepath.FromSlash(dir))
	}
	return err
}

// move renames an entry. It can move a link to another disk too.
func move(root *os.Root, from, to string) error {
	err := root.Rename(from, to)
	if target, notLink := root.Readlink(from); errors.Is(err, syscall.EXDEV) && notLink == nil {
		if err = root.Symlink(target, to); err == nil {
			err = root.Remove(from)
		}
	}
	return err
}

// isTaken reports whether an entry below asideDir has a name, or is in the place of one of its directories.
func (b *inbox) isTaken(name string) bool {
	_, err := b.senders.Lstat(name)
	return b.senders.IsDir(asideDir) && (err == nil || errors.Is(err, syscall.ENOTDIR))
}
