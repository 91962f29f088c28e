package content

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// With hooks.ContentOptions.Archive, an inbox accepts hidden names and symbolic links. They could add a git hook
// to someone else's tree, or lead a later reader out of it, so they have rules of their own.

// The reasons match engine.ErrName, which makes them final, and is reported to the sender.
var (
	errOwnState    = fmt.Errorf("%w: it is reserved for the state of an inbox", engine.ErrName)
	errNotInTree   = fmt.Errorf("%w: hidden names and links must be inside a directory that is not hidden", engine.ErrName)
	errForeignTree = fmt.Errorf("%w: hidden names and links are refused in a directory that this sender has not created: "+
		"publish with --as under a new name, or hand that directory to a mirror with zyre receive --adopt", engine.ErrName)
	errLinkDenied = fmt.Errorf("%w: the link is refused, because this sender may not publish its target; "+
		"one outside the top directory needs the rule publish *", engine.ErrName)
)

// errNewOwner is not final: limitModes knows that owner in the next attempt.
var errNewOwner = errors.New("content: another sender has just created the top directory, so the file cannot be executable")

func (c *Content) isArchive() bool { return hooks.Of(&c.opt).Archive }

// topOf returns the top directory of a name in a store, which includes the directory of its group. It returns
// an error if the name cannot be part of a whole tree.
func topOf(name string) (string, error) {
	_, published := splitPath(name)
	top, _, isInDir := strings.Cut(published, "/")
	switch {
	case treeentry.IsState(published):
		return "", errOwnState
	case !isInDir || strings.HasPrefix(treeentry.Visible(top), "."):
		return "", errNotInTree
	}
	return strings.TrimSuffix(name, published) + top, nil
}

// isHidden reports whether only Archive makes a name valid.
func (c *Content) isHidden(name string) bool {
	return c.isArchive() && treeentry.IsHidden(treeentry.Visible(name))
}

// localUser is the owner of a tree that no sender has created.
const localUser = "local"

// treeOwnerOf identifies a sender to the store. Without security, any peer could use its name, so all
// senders share their directories.
func (c *Content) treeOwnerOf(sender string) string {
	if !c.senders.secure {
		return fileguard.AnyOwner
	}
	return sender
}

// ownedTopOf returns the top directory of a name, and reports whether its owner decides who may do what in it.
func (c *Content) ownedTopOf(name string) (string, bool) {
	if !c.isArchive() || c.guard.Policy().IsRoster() {
		return "", false
	}
	top, err := topOf(name)
	return top, err == nil
}

// limitModes returns the modes that the sender may give an entry. In another sender's tree, a file cannot be
// executable, because a link such as .git/hooks may lead to its directory.
func (b *inbox) limitModes(name, modes string) string {
	c := b.rights.c
	modes = clipModes(name, modes)
	if top, ok := c.ownedTopOf(name); ok && c.in.TreeOwner(top) == "" {
		// Otherwise, claimTrees might later give the user's directory to this sender.
		_ = c.in.ClaimTree(top, localUser) // The entry fails too if the disk does.
	}
	if !b.isForeignExecutable(name, modes) {
		return modes
	}
	file := disk.ParseModes(modes)[0]
	file.Mode &^= 0o111
	return modes[:strings.LastIndexByte(modes, '/')+1] + disk.FileModes(file)
}

// isForeignExecutable reports whether modes make a file executable in another sender's tree.
func (b *inbox) isForeignExecutable(name, modes string) bool {
	c := b.rights.c
	top, ok := c.ownedTopOf(name)
	if !ok || disk.AreDirModes(modes) {
		return false
	}
	if all := disk.ParseModes(modes); all == nil || all[0].Mode&0o111 == 0 {
		return false
	}
	owner := c.in.TreeOwner(top)
	return owner != "" && owner != localUser && owner != c.treeOwnerOf(b.sender)
}

// checkTree returns an error unless the sender may put a hidden name or a link at name, provided that it may
// publish that name.
func (r *rights) checkTree(name string) error {
	top, err := topOf(name)
	if err != nil || r.c.guard.Policy().IsRoster() {
		return err
	}
	owner := r.c.treeOwnerOf(r.c.senderID(&r.peer))
	isOwn := func() bool { return r.c.in.TreeOwner(top) == owner }
	// Another file of this sender may create the directory between the first two checks.
	if isOwn() || !r.c.senders.IsDir(top) {
		return nil
	}
	if !isOwn() {
		return errForeignTree
	}
	return nil
}

// checkLink returns an error unless the sender may create this link.
func (r *rights) checkLink(name, target string) error {
	if err := r.checkTree(name); err != nil {
		return err
	}
	_, published := splitPath(name)
	if !treeentry.MayLink(published, target, func(name string) bool { return r.c.guard.Policy().Allows(r.key, access.Publish, name) }) {
		return errLinkDenied
	}
	return nil
}

// permission returns the function that checks whether the sender may still store a complete entry.
func (p *checkedPartial) permission(is *filemq.Entry) func() error {
	r := p.in.rights
	if !r.c.isArchive() || !treeentry.IsLink(is.SHA256) { // Without Archive, the store rejects a link.
		return func() error {
			if p.in.isForeignExecutable(is.Path, is.Modes) {
				return errNewOwner
			}
			return r.check(is.Path)
		}
	}
	target, err := io.ReadAll(io.NewSectionReader(p, 0, min(is.Size, treeentry.MaxTarget)))
	if err == nil && treeentry.LinkDigest(string(target)) != is.SHA256 {
		err = filemq.ErrContent
	}
	return func() error { return cmp.Or(err, r.check(is.Path), r.checkLink(is.Path, string(target))) }
}

// claimTrees gives each top directory without an owner to the sender of its files, if it contains nothing else.
// An inbox without Archive does not record that owner, and a copied one has stale records.
func (c *Content) claimTrees() {
	store := c.in
	isSeen := map[string]bool{}
	for _, receipt := range c.senders.All() {
		top, err := topOf(receipt.Name)
		if err != nil || isSeen[top] || c.senders.Missing(receipt.Name) {
			continue
		}
		isSeen[top] = true
		if store.TreeOwner(top) != "" || receipt.Sender == "" {
			continue
		}
		rule := fileguard.Rule{Receipts: c.senders.Receipts, Owns: func(name string) bool {
			sender := c.senders.Get(name).Sender
			return sender != "" && c.treeOwnerOf(sender) == c.treeOwnerOf(receipt.Sender)
		}}
		if _, err := rule.Obstacles(top, false); err != nil {
			continue
		}
		if err := store.ClaimTree(top, c.treeOwnerOf(receipt.Sender)); err != nil {
			c.log.Warn("cannot record the owner of a directory, so it accepts no hidden files or links", "error", err)
		}
	}
}
