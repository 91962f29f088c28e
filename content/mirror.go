package content

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

var _ filestore.Inbox = inboxView{}

var errNoArchive = errors.New("--mirror needs zyre receive --archive")

// OpenTree implements filestore.Inbox.
func (v inboxView) OpenTree(ctx context.Context, from zyre.ID, key curve.Key, claim *filestore.Claim) (context.Context, *filestore.Tree, func(), error) {
	c := v.c
	name, err := storeName(claim.Group, claim.Top)
	p, _ := c.node.Peer(from) // Shows checks that it is connected.
	switch policy := c.guard.Policy(); {
	case !v.Shows(from, key, hooks.File{}) || !policy.AllowsBelow(key, access.Publish, claim.Top+"/"):
		err = errtext.New("it does not accept a mirror of that directory from this peer", filemq.ErrDeclined)
	case claim.Group != "" && !slices.Contains(c.node.Groups(), claim.Group):
		err = errtext.New("it is not in the group", filemq.ErrDeclined)
	case !c.isArchive():
		err = errNoArchive
	case err == nil && (engine.CheckName(name) != nil || treeentry.IsHidden(treeentry.Visible(claim.Top+"/"))):
		err = engine.ErrName
	}
	if err == nil && hooks.Of(&c.opt).HasGate { // It knows whether there is a command.
		err = c.awaitGate(ctx)
	}
	if err = cmp.Or(err, c.in.Moved()); err != nil {
		return nil, nil, nil, err
	}
	k := &keeper{inbox: c.inboxOf(c.rightsOf(&p)), reinstalls: claim.Reinstall}
	k.rights.setClaim(cmp.Or(claim.Origin, "host "+claim.Host), claim.Force)
	k.rights.publication = claim.Publication
	k.groupDir = strings.TrimSuffix(name, claim.Top)
	k.isPrivate = claim.IsPrivate
	k.origin.Key = key
	k.origin.Addr, _ = netip.ParseAddrPort(strings.TrimPrefix(endpointOf(&p, fmt.Sprint("tcp://*:", claim.Port)), "tcp://")) // see Fetch
	t, err := k.newTree(name, claim)
	if err == nil && !c.beginWork() {
		err = ErrClosed
	}
	if err != nil {
		return nil, nil, nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(c.ctx, cancel)
	return ctx, t, func() {
		stop()
		cancel()
		c.working.Done()
	}, nil
}

// A keeper implements filestore.Keeper for a peer that publishes with --mirror.
type keeper struct {
	*inbox
	origin     filemq.Origin // where it serves pieces
	reinstalls bool          // see filestore.Claim
	hiddenErr  error         // why the tree accepts no hidden names from it, or nil
}

func (k *keeper) newTree(name string, claim *filestore.Claim) (*filestore.Tree, error) {
	c := k.rights.c
	t := &filestore.Tree{
		Store: c.in, Receipts: k.senders.Receipts, Keeper: k, Top: name, Sender: k.sender, DirOwner: c.treeOwnerOf(k.sender),
		Tag: tree.Tag(k.sender), Disks: claim.Disks, Policy: tree.Policy{Overwrite: c.opt.Overwrite, HasTimes: true},
		IsLate: c.adoptions.isLate,
	}
	t.Policy.MayHandOver = !k.senders.secure || c.guard.Policy().IsRoster()
	k.mirror = t
	adopter := k.sender
	if !k.senders.secure {
		t.Sender = k.rights.claim().Origin
		t.Tag = tree.Tag(claim.Host)
		t.Policy.SharesDirs = true
		adopter = "host " + t.Tag
	}
	if c.opt.Overwrite && k.ask == nil {
		t.Policy.InTheWay = tree.SetAside
	}
	top, _ := topOf(name + "/x") // It is not hidden.
	owner := c.in.TreeOwner(top)
	t.IsSenders = owner == t.DirOwner || k.senders.Missing(top) || (c.guard.Policy().IsRoster() && owner != "" && owner != localUser)
	// The directory may be a link to the source.
	if claim.Identity != "" && claim.Identity == disk.Identity(filepath.Join(c.opt.Inbox, name), k.rights.key.String()) {
		t.IsSource = true
		if k.ask != nil {
			return nil, errtext.New("its directory is the source itself", filemq.ErrDeclined)
		}
	}
	if !c.adoptions.isWaitingFor(name, adopter) || !c.guard.Allows(k.rights.key, access.Publish, claim.Top+"/*") {
		k.hiddenErr = k.rights.checkTree(name + "/x")
		return t, nil
	}
	t.Adopt = func(isFinished bool) error { return c.adopt(name, adopter, k.senderName(), isFinished) }
	err := c.checkAdoptable(name)
	if err != nil {
		c.log.Warn("nothing was adopted", "error", err)
	}
	// A sender is about to create it, or nobody else must get the source.
	if (err != nil || t.IsSource) && !claim.IsCheck {
		t.Adopt = nil
		return t, c.adopt(name, adopter, "", true)
	}
	return t, nil
}

// senderName returns the name of a member. Any other node can have any name, so it adds its key or, without security, its address.
func (b *inbox) senderName() string {
	origin := b.rights.peer.Endpoint
	if b.senders.secure {
		origin = b.sender
	}
	return cmp.Or(b.rights.c.memberName(b.rights.key), b.rights.peer.Name+" ("+origin+")")
}

func (k *keeper) Owner(name string) tree.Owner {
	owner := k.rights.owner(name)
	if owner != tree.Yielded || k.senders.secure {
		return owner
	}
	// Releases up to 0.10.0 knew the sender of a mirror by its host.
	if r := k.senders.Get(name); r.From().Origin == "" && strings.HasPrefix(r.Mirror, k.mirror.Tag) {
		return tree.Own
	}
	return owner
}

func (k *keeper) Refusal(name string, isDir bool) error {
	r := k.rights
	_, published := splitPath(name)
	switch policy := r.c.guard.Policy(); {
	case strings.Contains(name, "/.") && treeentry.IsState(name):
		return errOwnState
	case k.hiddenErr != nil && r.c.isHidden(name):
		return k.hiddenErr
	case policy == nil:
		return nil
	case !r.c.from.matches(&r.peer, r.key):
		return errSenderNotListed
	case policy.Allows(r.key, access.Publish, published) || (isDir && policy.AllowsBelow(r.key, access.Publish, published+"/")):
		return nil
	}
	return r.refusal(name)
}

func (k *keeper) MayCompare(name string) bool {
	// In a tree that is about to be adopted, that includes the hidden names.
	return k.mayCompare(name) || (k.mirror.Adopt != nil && k.Refusal(name, false) == nil && k.isComparable(name))
}

func (k *keeper) IsInstalled(ctx context.Context, r fileguard.Receipt) bool {
	return !k.reinstalls && k.isInstalled(ctx, r)
}

func (k *keeper) Receipt(name string) fileguard.Receipt { return k.receiptFor(name) }

// local converts an entry for the methods of the inbox.
func (k *keeper) local(e filemq.Entry) filemq.Entry {
	e.Path = strings.TrimPrefix(e.Path, k.groupDir)
	return e
}

func (k *keeper) Create(ctx context.Context, want filemq.Entry) (filemq.Partial, error) {
	p, err := k.inbox.Create(ctx, k.local(want))
	if err != nil {
		return nil, err
	}
	return keptPartial{p, k}, nil
}

type keptPartial struct {
	filemq.Partial
	k *keeper
}

func (p keptPartial) Commit(ctx context.Context, is filemq.Entry) (filemq.Entry, error) {
	return p.Partial.Commit(ctx, p.k.local(is))
}

func (k *keeper) Fetch(ctx context.Context, want filemq.Entry, progress func(int64)) (had int64, err error) {
	if !k.origin.Addr.IsValid() {
		return 0, filemq.ErrPieces
	}
	_, had, err = k.inbox.Fetch(ctx, k.local(want), k.origin, progress)
	return had, err
}

func (k *keeper) SetModes(ctx context.Context, e filemq.Entry) error {
	return k.inbox.SetModes(ctx, k.local(e))
}

func (k *keeper) Change(ctx context.Context, name string, change func() error) error {
	k.clear(ctx, name)
	unlock, err := k.lockDeletion(ctx, name)
	if err != nil {
		return err
	}
	defer unlock()
	if err := cmp.Or(k.Refusal(name, k.senders.IsDir(name)), k.rights.checkHidden(name), k.Moved()); err != nil {
		return err
	}
	return change()
}

// Abandon stops the downloads that have outlasted an earlier round, unless they are still wanted.
func (k *keeper) Abandon(ctx context.Context, isWanted func(name string, digest filemq.SHA256) bool) {
	for _, a := range k.incoming.all() {
		if a.in.mirror != nil && !isWanted(a.name, a.wanted().SHA256) {
			k.clear(ctx, a.name)
		}
	}
}

func (k *keeper) Notify(ev filemq.Event) {
	ev.Path = "/" + ev.Entry.Path
	k.notify(ev)
}

// mirroredFile adapts a file of hooks.ContentOptions.OpenMirrored to filemq.Content.
type mirroredFile struct {
	hooks.Readable
	entry filemq.Entry
}

func (f mirroredFile) Entry() filemq.Entry { return f.entry }
