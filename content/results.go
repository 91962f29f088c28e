package content

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

// published implements hooks.Content.Published.
func (c *Content) published(ctx context.Context, isPartial bool) iter.Seq[[]hooks.File] {
	return func(yield func([]hooks.File) bool) {
		out, err := c.openOutbox()
		for err == nil && (isPartial || out.Settle(ctx) == nil) {
			var st filemq.State
			st, err = out.Snapshot(ctx)
			var files []hooks.File
			for _, e := range st.Entries {
				if !e.Deleted {
					group, name := splitPath(e.Path)
					files = append(files, hooks.File{Group: group, Name: name, SHA256: e.SHA256.String()})
				}
			}
			if err != nil || !yield(files) {
				return
			}
			if _, err = out.Changes(ctx, st.Revision); errors.Is(err, filemq.ErrRevision) {
				err = nil
			}
		}
	}
}

// notifySubscription passes an event of a server on to hooks.ContentOptions.OnSubscription.
func (c *Content) notifySubscription(ev *filemq.Event) {
	notify := hooks.Of(&c.opt).OnSubscription
	changesSubscription := ev.Kind == filemq.Subscribed || ev.Kind == filemq.Disconnected
	if notify == nil || !changesSubscription {
		return
	}
	s := hooks.Subscription{Key: ev.Key, Ended: ev.Kind == filemq.Disconnected}
	s.Peer, _ = zyre.ParseID(ev.Client)                       // zero if the client does not run this library
	if _, name := splitPath(ev.Path); name == "" || s.Ended { // a subscription to one file does not cover the others
		notify(s)
	}
}

// resume implements hooks.Content.Resume.
func (c *Content) resume(peers ...zyre.ID) {
	var clients []string
	for _, peer := range peers {
		clients = append(clients, peer.String())
	}
	for _, server := range c.servers() {
		hooks.Of(server).Resume(clients)
	}
}

// maySend implements verdict.Options.MaySend with hooks.ContentOptions.MaySend.
func (c *Content) maySend(client string, key curve.Key, path, sha256 string) bool {
	peer, _ := zyre.ParseID(client) // zero if the client does not run this library
	group, name := splitPath(path)
	return hooks.Of(&c.opt).MaySend(peer, key, hooks.File{Group: group, Name: name, SHA256: sha256})
}

// inboxView implements hooks.Inbox.
type inboxView struct{ c *Content }

func (v inboxView) Path(f hooks.File) string {
	name, err := storeName(f.Group, f.Name)
	if err != nil {
		return ""
	}
	return name
}

func (v inboxView) Receipts() (all []hooks.Receipt) {
	for _, stored := range v.c.senders.All() {
		all = append(all, receiptOf(stored))
	}
	return all
}

func (v inboxView) Receipt(f hooks.File) hooks.Receipt {
	return receiptOf(v.c.senders.lastDelivery(v.Path(f)))
}

func receiptOf(stored fileguard.Receipt) hooks.Receipt {
	r := hooks.Receipt{SHA256: stored.SHA256, Origin: stored.From().Origin, IsPublic: stored.IsPublic, IsInherited: stored.IsInherited}
	r.Group, r.Name = splitPath(stored.Name)
	kind, sender, _ := strings.Cut(stored.Sender, " ")
	if kind == "key" {
		r.Key, _ = curve.ParseKey(sender) // a malformed key stays zero, which matches no peer
	} else {
		r.Peer = sender
	}
	return r
}

func (v inboxView) Dir() string { return v.c.opt.Inbox }

func (v inboxView) MayReplace(from zyre.ID, f hooks.File) bool {
	p, connected := v.c.node.Peer(from)
	if !connected {
		return false
	}
	in, name := v.c.inboxOf(v.c.rightsOf(&p)), v.Path(f)
	ctx := clock.Canceled(v.c.ctx)
	_ = in.rights.identify(ctx) // It must not wait for the peer, whose query or transfer has made its claim known.
	r := v.c.senders.Get(name)
	isUsersCopy := r.Sender == "" && r.SHA256 == f.SHA256 // publishing it again retries its command
	return in.mayReplace(name, in.senders.Missing(name)) || (isUsersCopy && in.mayCompare(name))
}

func (v inboxView) Allows(from zyre.ID, r hooks.Receipt) error {
	policy := v.c.guard.Policy()
	if policy == nil {
		return nil // without a roster or a keyring, permissions cannot change
	}
	if _, isListed := policy.Member(r.Key); !isListed {
		return errors.New("the key of its publisher is no longer in the roster or keyring")
	}
	sender := rights{c: v.c, peer: zyre.Peer{ID: from, Name: r.Peer}, key: r.Key}
	return sender.refusal(v.Path(r.File))
}

func (v inboxView) Shows(to zyre.ID, key curve.Key, f hooks.File) bool {
	p, connected := v.c.node.Peer(to)
	isAccepted := connected && v.c.keyOf(&p) == key && v.c.accepts(&p)
	if f.Name == "" {
		return isAccepted && v.c.guard.Policy().AllowsBelow(key, access.Publish, "")
	}
	return isAccepted && v.c.guard.Allows(key, access.Publish, f.Name)
}

func (v inboxView) Expects(from zyre.ID, key curve.Key, f hooks.File) error {
	p, connected := v.c.node.Peer(from)
	name := v.Path(f)
	switch {
	case !connected || v.c.keyOf(&p) != key:
		return zyre.ErrUnknownPeer
	case engine.CheckName(name) != nil:
		return engine.ErrName
	case !v.c.accepts(&p):
		return errors.New("it does not accept files from this peer")
	case f.Group != "" && !slices.Contains(v.c.node.Groups(), f.Group):
		return fmt.Errorf("it is not in the group %q", f.Group)
	}
	return v.c.rightsOf(&p).refusal(name)
}

func (v inboxView) Has(ctx context.Context, from zyre.ID, f hooks.File, description []byte) (bool, error) {
	p, connected := v.c.node.Peer(from)
	if !connected {
		return false, zyre.ErrUnknownPeer
	}
	in := v.c.inboxOf(v.c.rightsOf(&p))
	if err := in.rights.identify(ctx); err != nil {
		return false, err
	}
	want := fileguard.Receipt{SHA256: f.SHA256}.Digest()
	if in.isFree(v.Path(f)) {
		return false, in.Moved()
	}
	has, err := in.confirm(ctx, v.Path(f), want)
	if has {
		err = in.applyDescription(ctx, v.Path(f), f, description)
	}
	if has || err != nil {
		return err == nil, err
	}
	in.requestAgain(ctx, v.Path(f))
	return false, cmp.Or(in.precheck(ctx, v.Path(f), want), in.Moved())
}

func (v inboxView) CheckLatest(f hooks.File) error {
	name := v.Path(f)
	want := fileguard.Receipt{SHA256: f.SHA256}.Digest()
	if v.c.incoming.isContested(name, want) {
		return errOtherVersion
	}
	if r := v.c.senders.Get(name); r.Sender != "" && !r.Covers(want) {
		return errors.New("another version has replaced it")
	}
	return nil
}
