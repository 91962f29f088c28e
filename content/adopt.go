package content

import (
	"cmp"
	"context"
	"io/fs"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/disk/fileguard"
	"github.com/zyremesh/go-zyre/internal/files/mirror"
	"github.com/zyremesh/go-zyre/internal/files/treeentry"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/naming"
)

// An adoption has two steps. The first sender that asks for its copies in a requested directory gets that
// directory. It then names the entries of its source, and the identical ones become its copies.

// adopter identifies the sender of a mirror.
func (b *inbox) adopter() string {
	if b.senders.secure {
		return b.sender
	}
	return "host " + mirror.Tag(b.rights.peer.Headers[naming.MirrorHeader])
}

func (b *inbox) mayAdopt(top string) bool {
	return b.mirror != nil && b.rights.c.guard.Allows(b.rights.key, access.Publish, nameOf(top).Name+"/*")
}

// adoptionOf returns the adoption of a top directory, if it is unfinished and this sender's.
func (b *inbox) adoptionOf(top string) (a adoption, ok bool) {
	c := b.rights.c
	if a, _ = c.adoptions.get(top); a.IsFinished || a.IsTombstone() || a.Sender != b.adopter() || !b.mayAdopt(top) {
		return a, false
	}
	return a, hooks.Of(b.Store).TreeOwner(top) == c.treeOwnerOf(b.sender) // The user may have replaced it.
}

func (t mirroredTree) Begin(ctx context.Context) (mirror.Invitation, error) {
	ctx = t.asOwner(ctx)
	c, published := t.rights.c, nameOf(t.top).Name
	if err := t.handOver(ctx); err != nil {
		return "", err
	}
	_ = t.mirror.Unshare(ctx, t.top) // The next run tries again.
	if _, isAdopting := t.adoptionOf(t.top); isAdopting {
		return mirror.Adopts, nil
	}
	mayKnow := t.ask == nil && c.guard.Policy().AllowsBelow(t.rights.key, access.Publish, published+"/")
	if mayKnow && t.senders.IsDir(t.top) && !disk.IsEmptyDir(filepath.Join(c.opt.Inbox, t.top)) {
		return mirror.Compares, nil
	}
	return "", nil
}

// handOver gives the tree to the sender, if it is waiting for one.
func (t mirroredTree) handOver(ctx context.Context) error {
	c, store := t.rights.c, hooks.Of(t.Store)
	if _, isWaiting := c.adoptions.get(t.top); !isWaiting || !t.mayAdopt(t.top) {
		return nil
	}
	c.adoptions.handingOver.Lock()
	defer c.adoptions.handingOver.Unlock()
	if _, isWaiting := c.adoptions.get(t.top); !isWaiting {
		return nil
	}
	a := adoption{Name: t.top, Sender: t.adopter(), IsRequested: true}
	if err := c.checkAdoptable(t.top); err != nil {
		c.log.Warn("nothing was adopted", "error", err)
		a.IsFinished = true // A sender is about to create it.
		return c.adoptions.save(a)
	}
	a.Newest = t.newestChange()
	err := store.HandOverDir(ctx, t.top, true)
	for dir := range store.OwnedDirs(ctx, t.prefix) { // The user may have replaced them since they were recorded.
		err = cmp.Or(err, store.HandOverDir(ctx, dir, true))
	}
	if err = cmp.Or(err, store.FlushOwners()); err == nil {
		err = c.adoptions.save(a)
	}
	if err == nil { // Any node can have that name, unless it is a member's.
		c.adoptions.report(t.top, cmp.Or(c.memberName(t.rights.key), t.rights.peer.Name+" ("+t.origin()+")"))
	}
	return err
}

// origin returns the sender's key or, without security, its address.
func (b *inbox) origin() string {
	if b.senders.secure {
		return b.sender
	}
	return b.rights.peer.Endpoint
}

func lastChangeOf(info fs.FileInfo) int64 {
	v := disk.VersionOf(info)
	return cmp.Or(v.ChangeTime, v.ModTime)
}

// newestChange returns adoption.Newest. It needs no clock.
func (t mirroredTree) newestChange() (newest int64) {
	_ = fs.WalkDir(t.senders.Root().FS(), t.top, func(_ string, e fs.DirEntry, err error) error {
		if err != nil {
			return nil // What is unreadable cannot be adopted either.
		}
		if info, err := e.Info(); err == nil {
			newest = max(newest, lastChangeOf(info))
		}
		return nil
	})
	return newest
}

func (t mirroredTree) Match(ctx context.Context, originals []mirror.Original, isLast bool) (matches []mirror.Match, err error) {
	ctx = t.asOwner(ctx)
	_, isAdopting := t.adoptionOf(t.top)
	if isAdopting { // The store reads all files anyway, and sets modes only on those that it knows.
		err = t.Settle(ctx)
	}
	var adopted []string
	for _, o := range originals {
		e := filemq.Entry{Path: path.Join(t.top, o.Name), SHA256: fileguard.Receipt{SHA256: o.SHA256}.Digest(), Modes: o.Modes}
		e.ModTime = time.Unix(0, o.ModTime)
		match := mirror.NoMatch
		switch isValid := (o.Name == "." || engine.CheckName(o.Name) == nil) && engine.CheckName(e.Path) == nil; {
		case !isValid || cmp.Or(err, ctx.Err()) != nil:
		case isAdopting:
			match, err = t.adoptOriginal(ctx, e)
		case t.isUnownedMatch(ctx, &e):
			match = mirror.Identical
		}
		if matches = append(matches, match); match == mirror.Adopted {
			adopted = append(adopted, e.Path)
		}
	}
	if err = cmp.Or(err, ctx.Err()); err != nil || !isAdopting {
		return matches, err
	}
	store := hooks.Of(t.Store)
	err = cmp.Or(store.AwaitFlushed(adopted...), t.senders.Flush(), store.FlushOwners(), t.Moved())
	if a, ok := t.adoptionOf(t.top); ok && isLast && err == nil {
		a.IsFinished = true
		err = t.rights.c.adoptions.save(a)
	}
	return matches, err
}

// isUnownedMatch reports whether a file has the content of e, but is not the sender's copy. It causes only a
// warning, so it trusts the digest that the store has.
func (t mirroredTree) isUnownedMatch(ctx context.Context, e *filemq.Entry) bool {
	if t.senders.Missing(e.Path) || t.isOwnCopy(e.Path) || t.rights.refusal(e.Path) != nil || !t.mayCompare(e.Path) {
		return false
	}
	present, err := t.quickDigest(filemq.SHA256{})(ctx, e.Path)
	return err == nil && present == e.SHA256
}

// adoptOriginal adopts a file or directory, and gives it the mode and the time of e.
func (t mirroredTree) adoptOriginal(ctx context.Context, e filemq.Entry) (mirror.Match, error) {
	store := hooks.Of(t.Store)
	own := e.Modes[strings.LastIndexByte(strings.TrimSuffix(e.Modes, "/"), '/')+1:]
	if e.Modes = own; disk.AreDirModes(e.Modes) {
		if t.rights.checkHidden(e.Path) != nil || !t.senders.IsDir(e.Path) {
			return mirror.NoMatch, nil
		}
		if err := t.mirror.AdoptDir(ctx, e.Path); err != nil {
			return mirror.NoMatch, err
		}
		return mirror.NoMatch, store.SetModes(ctx, e)
	}
	if isAdopted, err := t.adoptFile(ctx, e.Path, e.SHA256); !isAdopted {
		return mirror.NoMatch, err
	}
	known, isKnown := store.Indexed(e.Path)
	if e.Size = known.Entry.Size; !isKnown { // It has just appeared, so its transfer must do the rest.
		return mirror.NoMatch, nil
	}
	return mirror.Adopted, store.SetModes(ctx, e)
}

// adoptFile adopts a file or link if it has this content, and the sender could have delivered it.
func (b *inbox) adoptFile(ctx context.Context, name string, want filemq.SHA256) (bool, error) {
	if b.senders.Missing(name) || b.rights.refusal(name) != nil || b.Conflict(name) != nil || disk.IsPlanted(b.senders.Root(), name) {
		return false, nil
	}
	if treeentry.IsLink(want) {
		target, err := b.senders.Root().Readlink(filepath.FromSlash(name))
		if err != nil || b.rights.checkLink(name, filepath.ToSlash(target)) != nil {
			return false, nil
		}
	}
	isAdopted, err := b.mirror.Adopt(ctx, name, want, b.quickDigest(want))
	if isAdopted {
		b.senders.noteDelivery(name, b.sender)
	}
	return isAdopted, err
}

// adoptOffered adopts an entry that a publisher of release 0.8.0 has announced, and its directories. want is zero for
// a directory. Such a publisher never reports that it has named all entries, so the adoption stays unfinished,
// and must leave out the files that the user writes later.
func (b *inbox) adoptOffered(ctx context.Context, name string, want filemq.SHA256) (err error) {
	top, _ := topOf(name)
	a, isAdopting := b.adoptionOf(top)
	if !isAdopting || b.rights.refusal(name) != nil {
		return nil
	}
	ctx = b.asOwner(ctx)
	if info, statErr := b.senders.Lstat(name); statErr == nil && !b.isOwnCopy(name) && lastChangeOf(info) <= a.Newest {
		_, err = b.adoptFile(ctx, name, want)
	}
	if !want.IsZero() {
		name = path.Dir(name)
	}
	for dir := name; dir != top; dir = path.Dir(dir) {
		if isOwn, _ := hooks.Of(b.Store).OwnsDir(ctx, dir); !isOwn {
			err = cmp.Or(err, b.mirror.AdoptDir(ctx, dir))
		}
	}
	return err
}
