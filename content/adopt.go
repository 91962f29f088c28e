package content

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"path"
	"path/filepath"
	"slices"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// A sender that mirrors a requested directory names the entries of its source. The first that names most of the
// directory's files gets it, and the identical ones become its copies.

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

// adoptionOf returns the adoption of a top directory, and reports whether this sender may continue it.
func (b *inbox) adoptionOf(top string) (a adoption, ok bool) {
	a, _ = b.rights.c.adoptions.get(top)
	isUnfinished := a.Newest != 0 && !a.IsFinished
	return a, isUnfinished && a.Sender == b.adopter() && b.mayAdopt(top) && b.ownsTree(top) // The user may have replaced it.
}

func (b *inbox) ownsTree(top string) bool {
	return b.Store.TreeOwner(top) == b.rights.c.treeOwnerOf(b.sender)
}

var errCannotAdopt = errors.New("the receiver is waiting to adopt this directory, which the publisher does not support: upgrade zyre on the publisher")

func (t mirroredTree) Begin(ctx context.Context, canMatch bool) (mirror.Invitation, error) {
	c := t.rights.c
	c.adoptions.takeClaim(claimKey{t.top, t.adopter()}) // The sender starts over.
	if a, isDue := t.dueHandOver(t.top); isDue {
		if err := c.checkAdoptable(t.top); err != nil {
			c.log.Warn("nothing was adopted", "error", err)
			a.IsFinished = true // A sender is about to create it.
			return "", c.adoptions.save(a)
		}
	}
	if t.ownsTree(t.top) {
		_ = t.mirror.Unshare(t.asOwner(ctx), t.top) // The next run tries again.
	}
	_, isDue := t.dueHandOver(t.top)
	_, isAdopting := t.adoptionOf(t.top)
	hasEntries := t.senders.IsDir(t.top) && !disk.IsEmptyDir(filepath.Join(c.opt.Inbox, t.top))
	switch {
	case (isDue || isAdopting) && !canMatch:
		return "", errCannotAdopt
	case isDue || isAdopting:
		t.rights.makeTrees().offered.Store(t.top, true)
		return mirror.Adopts, nil
	case t.mayPublish() && hasEntries && t.ask == nil:
		return mirror.Compares, nil
	}
	return "", nil
}

// mayPublish reports whether the sender may publish anything in the tree.
func (t mirroredTree) mayPublish() bool {
	return t.rights.c.guard.Policy().AllowsBelow(t.rights.key, access.Publish, nameOf(t.prefix).Name) && t.rights.checkHidden(t.top) == nil
}

// handOver gives the tree to the sender, if it is waiting for one. The sender is recorded and reported first, so
// that a crash cannot leave it with rights that nobody knows of.
func (t mirroredTree) handOver(ctx context.Context) error {
	c, store := t.rights.c, t.Store
	c.adoptions.handingOver.Lock()
	defer c.adoptions.handingOver.Unlock()
	a, isDue := t.dueHandOver(t.top)
	if !isDue {
		return nil
	}
	if err := c.checkAdoptable(t.top); err != nil {
		return err
	}
	err := c.adoptions.save(a)
	if err != nil {
		return err
	}
	if report := c.adoptions.report; report != nil {
		report(t.top, t.senderName())
	}
	for dir := range store.OwnedDirs(ctx, t.prefix) { // The user may have replaced them since they were recorded.
		err = cmp.Or(err, store.HandOverDir(ctx, dir, true))
	}
	newest, isGroupWritable := t.survey(ctx)
	a.Newest = newest
	err = cmp.Or(err, store.HandOverTree(ctx, t.top, isGroupWritable), store.MarkDir(ctx, t.top, t.mirror.MarkOf(t.top)), store.FlushOwners(), ctx.Err())
	if err != nil {
		return err
	}
	return c.adoptions.save(a)
}

// dueHandOver returns the record with which the sender would get a tree, and reports whether it may.
func (b *inbox) dueHandOver(top string) (adoption, bool) {
	a, isWaiting := b.rights.c.adoptions.get(top)
	wasInterrupted := a.Newest == 0 && !a.IsFinished && a.Sender != "" && a.Sender == b.adopter()
	if !isWaiting && !wasInterrupted {
		return adoption{}, false
	}
	return adoption{Name: top, Sender: b.adopter(), IsRequested: isWaiting || a.IsRequested}, b.mayAdopt(top)
}

// senderName returns the name of a member. Any other node can have any name, so it adds its key or, without security,
// its address.
func (b *inbox) senderName() string {
	origin := b.rights.peer.Endpoint
	if b.senders.secure {
		origin = b.sender
	}
	return cmp.Or(b.rights.c.memberName(b.rights.key), b.rights.peer.Name+" ("+origin+")")
}

func lastChangeOf(info fs.FileInfo) int64 {
	v := disk.VersionOf(info)
	return cmp.Or(v.ChangeTime, v.ModTime)
}

// survey returns adoption.Newest, for which it needs no clock, and reports whether a group shares any directory.
func (t mirroredTree) survey(ctx context.Context) (newest int64, isGroupWritable bool) {
	newest = 1
	_ = fs.WalkDir(t.senders.Root().FS(), t.top, func(_ string, e fs.DirEntry, err error) error {
		if err != nil {
			return nil // What is unreadable cannot be adopted either.
		}
		if info, err := e.Info(); err == nil {
			newest = max(newest, lastChangeOf(info))
			isGroupWritable = isGroupWritable || (info.IsDir() && disk.AccessOf(info).GroupOnlyBits()&disk.GroupWrite != 0)
		}
		return ctx.Err()
	})
	return newest, isGroupWritable
}

func (t mirroredTree) Match(ctx context.Context, originals []mirror.Original, isLast bool) (matches []mirror.Match, adopted []string, err error) {
	ctx = t.asOwner(ctx)
	if _, isDue := t.dueHandOver(t.top); !isDue {
		return t.match(ctx, originals, isLast)
	}
	earlier, isProven, err := t.weigh(ctx, originals, isLast)
	if err != nil || !isProven {
		return slices.Repeat([]mirror.Match{mirror.Undecided}, len(originals)), nil, err
	}
	matches, adopted, err = t.match(ctx, slices.Concat(earlier, originals), isLast)
	return matches[len(earlier):], adopted, err
}

func isValidOriginal(top string, o *mirror.Original) bool {
	return (o.Name == "." || engine.CheckName(o.Name) == nil) && engine.CheckName(path.Join(top, o.Name)) == nil
}

// match is Match for a tree that is not waiting for this sender.
func (t mirroredTree) match(ctx context.Context, originals []mirror.Original, isLast bool) (matches []mirror.Match, adopted []string, err error) {
	a, isAdopting := t.adoptionOf(t.top)
	if isAdopting { // The store reads all files anyway, and sets modes only on those that it knows.
		err = t.Settle(ctx)
	}
	var paths []string
	isNamed, hasFound := map[string]bool{}, false
	for _, o := range originals {
		e := filemq.Entry{Path: path.Join(t.top, o.Name), SHA256: fileguard.Receipt{SHA256: o.SHA256}.Digest(), Modes: o.Modes}
		e.ModTime = framing.ParseFileTime(o.ModTime)
		match := mirror.NoMatch
		switch {
		case !isValidOriginal(t.top, &o) || isNamed[e.Path] || hasFound || cmp.Or(err, ctx.Err()) != nil:
		case isAdopting:
			if match, err = t.adoptOriginal(ctx, &a, e); match == mirror.Adopted {
				adopted = append(adopted, o.Name)
				paths = append(paths, e.Path)
			}
		case o.WasUndecided:
			if t.isOwnCopy(e.Path) && t.has(ctx, e.Path, &e) {
				match = mirror.Adopted
			}
		case t.isUnownedMatch(ctx, &e):
			match = mirror.Identical
			hasFound = true
		}
		isNamed[e.Path] = true
		matches = append(matches, match)
	}
	if err = cmp.Or(err, ctx.Err()); err != nil || !isAdopting {
		return matches, adopted, err
	}
	store := t.Store
	err = cmp.Or(store.AwaitFlushed(paths...), t.senders.Flush(), store.FlushOwners(), t.Moved())
	if isLast && err == nil {
		a.IsFinished = true
		err = t.rights.c.adoptions.save(a)
	}
	return matches, adopted, err
}

// isUnownedMatch reports whether a file has the content of e, but is not the sender's copy. It causes only a
// warning, so it reads only a file whose digest the store lacks.
func (t mirroredTree) isUnownedMatch(ctx context.Context, e *filemq.Entry) bool {
	if t.senders.Missing(e.Path) || t.isOwnCopy(e.Path) || t.rights.refusal(e.Path) != nil || !t.mayCompare(e.Path) {
		return false
	}
	present, err := t.quickDigest(filemq.SHA256{})(ctx, e.Path)
	return err == nil && present == e.SHA256
}

// adoptOriginal adopts a file or directory, and gives it the mode and the time of e.
func (t mirroredTree) adoptOriginal(ctx context.Context, a *adoption, e filemq.Entry) (mirror.Match, error) {
	store := t.Store
	e.Modes = clipModes(e.Path, e.Modes)
	t.noteModes(e.Path, e.Modes)
	if disk.AreDirModes(e.Modes) {
		if isAdopted, err := t.adoptDir(ctx, a, e.Path); !isAdopted {
			return mirror.NoMatch, err
		}
		return mirror.NoMatch, store.SetModes(fileguard.WithSecrets(ctx, nil), e) // Its files have their modes already.
	}
	if isAdopted, err := t.adoptFile(ctx, a, e.Path, e.SHA256); !isAdopted {
		return mirror.NoMatch, err
	}
	known, isKnown := store.Indexed(e.Path)
	if !isKnown { // It keeps changing, so its transfer must do the rest.
		return mirror.NoMatch, nil
	}
	e.Size = known.Entry.Size
	if info, err := t.senders.Lstat(e.Path); err == nil && disk.HasHardLinks(info) && t.predates(e.Path, a) {
		t.rights.c.adoptions.linked.Store(contentVersionOf(info), true)
	}
	return mirror.Adopted, t.senders.SetModes(ctx, e, store.SetModes)
}

// predates reports whether an entry has not changed since an adoption began.
func (b *inbox) predates(name string, a *adoption) bool {
	info, err := b.senders.Lstat(name)
	if err != nil {
		return false
	}
	_, isLinked := b.rights.c.adoptions.linked.Load(contentVersionOf(info))
	return isLinked || lastChangeOf(info) <= a.Newest
}

func contentVersionOf(info fs.FileInfo) disk.Version {
	v := disk.VersionOf(info)
	v.ChangeTime = 0
	return v
}

// adoptDir adopts a directory if it predates the adoption, or is the sender's already.
func (b *inbox) adoptDir(ctx context.Context, a *adoption, dir string) (bool, error) {
	isOwn, _ := b.Store.OwnsDir(ctx, dir)
	if mayAdopt := isOwn || b.predates(dir, a); !mayAdopt || !b.senders.IsDir(dir) || b.rights.checkHidden(dir) != nil {
		return false, nil
	}
	err := b.mirror.AdoptDir(ctx, dir)
	return err == nil, err
}

// adoptFile adopts a file or link with its directories, if it has this content, and the sender could have delivered it.
func (b *inbox) adoptFile(ctx context.Context, a *adoption, name string, want filemq.SHA256) (bool, error) {
	mayAdopt := b.predates(name, a) || b.isOwnCopy(name)
	if !mayAdopt || cmp.Or(b.rights.refusal(name), b.Conflict(name)) != nil || disk.IsPlanted(b.senders.Root(), name) {
		return false, nil
	}
	if treeentry.IsLink(want) {
		target, err := b.senders.Root().Readlink(filepath.FromSlash(name))
		if err != nil || b.rights.checkLink(name, filepath.ToSlash(target)) != nil {
			return false, nil
		}
	}
	isAdopted, err := b.mirror.Adopt(ctx, name, want, b.quickDigest(want))
	if !isAdopted {
		return false, err
	}
	b.senders.noteDelivery(name, b.sender)
	for dir := path.Dir(name); dir != a.Name && err == nil; dir = path.Dir(dir) {
		if isOwn, _ := b.Store.OwnsDir(ctx, dir); !isOwn {
			err = b.mirror.AdoptDir(ctx, dir)
		}
	}
	return err == nil, err
}
