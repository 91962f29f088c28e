package content

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// A mirrorSender is a connected peer that publishes with --mirror.
type mirrorSender struct {
	id  zyre.ID
	key curve.Key
}

// newMirror returns the sender's view for --mirror, or nil unless both ends have asked for that.
func (b *inbox) newMirror() *fileguard.Mirror {
	r := b.rights
	host := r.peer.Headers[naming.MirrorHeader]
	if host == "" || !r.c.isArchive() {
		return nil
	}
	m := &fileguard.Mirror{Rule: b.rule(), Store: b.Store, Hooks: b.Store, Tag: mirror.Tag(host), Check: r.check, Deleting: b.deleting}
	if b.senders.secure {
		m.Tag = mirror.Tag(b.sender)
	}
	m.Overwrite = false
	m.Owns = b.isOwnCopy
	m.DiskOf = func(name string) string {
		value, _ := r.c.mirrorDisks.Load(mirrorSender{r.peer.ID, r.key})
		disks, _ := value.(mirror.Disks)
		return disks.Of(nameOf(name).Name)
	}
	return m
}

// isOwnCopy is like owns, but excludes the files that the sender could only take over from another.
func (b *inbox) isOwnCopy(name string) bool {
	r := b.senders.Get(name)
	switch {
	case b.senders.secure:
		return r.Sender == b.sender && b.owns(name)
	case r.Mirror != "":
		return strings.HasPrefix(r.Mirror, b.mirror.Tag)
	}
	return b.owns(name)
}

// knownDigest returns the digest of a file that a mirror need not read, because it has not been touched.
func (b *inbox) knownDigest(name string) (digest filemq.SHA256, isUnchanged bool) {
	if b.mirror == nil {
		return digest, false
	}
	digest, info := b.Store.Unchanged(name)
	return digest, info != nil
}

// deleting implements fileguard.Mirror.Deleting.
func (b *inbox) deleting(ctx context.Context, name string, remove func() error) error {
	if !b.isOwnCopy(name) {
		return fileguard.ErrNotSurplus
	}
	b.clear(ctx, name)
	unlock, _, err := b.lock(ctx, name, filemq.SHA256{})
	if err != nil {
		return err
	}
	defer unlock(false)
	if err = remove(); err == nil {
		b.Store.DropPart(name)
		b.notifyDeleted(name)
	}
	return err
}

// noteListed handles the sender's belief that the inbox has a file. A mirror may have deleted it since it subscribed.
func (b *inbox) noteListed(name string) {
	isBeingFlushed := b.pendingDeletion(name) != nil && b.senders.Missing(name) // Its receipt remains until then.
	if b.mirror != nil && (isBeingFlushed || b.isFree(name)) {
		b.rights.isStale.Store(true)
		b.rights.c.recheckSoon()
	}
}

// A mirroredTree implements hooks.MirroredTree.
type mirroredTree struct {
	*inbox
	top    string // the name of its directory in the store
	prefix string // the same, with a final slash
}

func (v inboxView) Mirror(from zyre.ID, key curve.Key, top hooks.File) (hooks.MirroredTree, error) {
	p, _ := v.c.node.Peer(from)
	t := mirroredTree{v.c.inboxOf(v.c.rightsOf(&p)), v.Path(top), v.Path(top) + "/"}
	switch {
	case t.mirror == nil || t.rights.key != key || !v.Shows(from, key, hooks.File{}):
		return nil, errors.New("it does not accept a mirror from this peer")
	case engine.CheckName(v.Path(top)) != nil:
		return nil, engine.ErrName
	case top.Group != "" && !slices.Contains(v.c.node.Groups(), top.Group):
		return nil, errors.New("it is not in the group")
	}
	return t, t.Moved()
}

func (t mirroredTree) SetDisks(disks mirror.Disks) {
	c := t.rights.c
	c.forgetAbsent(&c.mirrorDisks)
	c.mirrorDisks.Store(mirrorSender{t.rights.peer.ID, t.rights.key}, disks)
}

// forgetAbsent removes the mirrorSenders that have left.
func (c *Content) forgetAbsent(senders *sync.Map) {
	for sender := range senders.Range {
		if _, isConnected := c.node.Peer(sender.(mirrorSender).id); !isConnected {
			senders.Delete(sender)
		}
	}
}

func (t mirroredTree) Copies(ctx context.Context) iter.Seq2[mirror.Copy, error] {
	return func(yield func(mirror.Copy, error) bool) {
		t.rights.c.departures.await(ctx, t.prefix)
		store := t.Store
		limit := store.Limit(t.top)
		arriving := t.incoming.versions()
		var unflushed []string
		inspect := func(name string) bool {
			if !strings.HasSuffix(name, "/") && !store.IsFlushed(name) {
				unflushed = append(unflushed, name)
			}
			return true
		}
		owner := t.asOwner(ctx)
		for c := range t.mirror.Copies(owner, t.prefix, inspect) {
			c.Allowed = int64(limit.Allowed)
			c.IsAdopted = limit.IsAdopted
			if c.State == mirror.Directory && t.isShared(owner, path.Join(t.top, c.Name)) {
				c.Allowed &= c.Mode // so that it counts as up to date without the permissions that it cannot gain
			}
			if _, isContested := arriving[t.prefix+c.Name]; isContested {
				c.ModTime = -1 // so that it does not count as up to date
			}
			if !yield(c, nil) {
				return
			}
		}
		if err := cmp.Or(ctx.Err(), store.AwaitFlushed(unflushed...), t.Moved()); err != nil {
			yield(mirror.Copy{}, err)
		}
	}
}

func (t mirroredTree) isShared(owner context.Context, dir string) bool {
	_, isExclusive := t.Store.OwnsDir(owner, dir)
	return !isExclusive
}

func (t mirroredTree) Apply(ctx context.Context, change mirror.Change) (result mirror.Result) {
	ctx = t.asOwner(ctx)
	marks, _ := t.permitted(change.Mark) // Rules may cover the files without their directories.
	markErr := t.mirror.Mark(ctx, marks)
	successors, _ := t.permitted(change.Clear) // Their transfers report any failure.
	cleared := 0
	for _, name := range successors {
		name, isDir := strings.CutSuffix(name, "/")
		deleted, _ := t.clearObstacles(ctx, name, isDir)
		cleared += deleted
	}
	surplus, refusal := t.permitted(change.Delete)
	result = t.mirror.Prune(ctx, surplus)
	result.Deleted += cleared
	if err := cmp.Or(markErr, refusal); err != nil {
		result.Failure = err.Error()
	}
	return result
}

// permitted returns the store's names for those that the sender may publish, and the first refusal of a file.
func (t mirroredTree) permitted(names []string) (full []string, refusal error) {
	for _, name := range names {
		name = t.prefix + strings.TrimPrefix(name, "./")
		entry, isDir := strings.CutSuffix(name, "/")
		err := engine.CheckName(entry)
		if err == nil {
			err = t.rights.refusal(entry)
		}
		if err == nil {
			full = append(full, name)
		} else if !isDir {
			refusal = cmp.Or(refusal, err)
		}
	}
	return full, refusal
}
