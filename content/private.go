package content

import (
	"cmp"

	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// A file that came by an offer or a mirror is private: other senders learn neither its name nor its digest from
// what the inbox lists. Only a public file is marked, so a file counts as private if its origin is unknown.

// everyone is the audience of a public partial file.
const everyone = "all"

// isPublic reports whether the sender publishes the files of this view to all peers, or to a group.
func (b *inbox) isPublic() bool { return !b.isPrivate && b.mirror == nil }

// audience returns who may learn of the partial files of this view.
func (b *inbox) audience() string {
	if b.isPublic() {
		return everyone
	}
	return b.senderTag()
}

func (b *inbox) senderTag() string {
	from := b.receiptFor("").From()
	return tree.Tag(cmp.Or(from.Origin, from.ID))
}

// SeesPrivate reports whether the sender may learn of any file with that name, whoever has sent it.
func (b *inbox) SeesPrivate(name string) bool {
	c := b.rights.c
	policy := c.guard.Policy()
	_, published := splitPath(name)
	return c.gate.hasCommand() || (policy.HasRules() && policy.Allows(b.rights.key, access.Publish, published))
}

// mayList reports whether the sender may learn of a stored file that it could replace.
func (b *inbox) mayList(name string) bool {
	r := b.senders.Get(name)
	isSenders := !r.IsInherited && b.rights.ownerWith(name, false) == tree.Own
	return r.IsPublic || isSenders || name == b.offered || b.SeesPrivate(name)
}

// mayListPartial reports whether the sender may learn of the version of a name that has not arrived completely.
func (b *inbox) mayListPartial(name string) bool {
	audience, exists := b.Store.AudienceOf(name)
	if a := b.incoming.get(name); a != nil { // It may be waiting for a slot.
		audience = a.in.audience()
	} else if !exists { // It is from a subscription that is closing, and those are public.
		return true
	}
	return audience == everyone || audience == b.senderTag() || name == b.offered || b.SeesPrivate(name)
}

func (v inboxView) MarkPublic(f hooks.File) (hasChanged bool) {
	old := v.c.senders.Get(v.Path(f))
	if old.SHA256 != f.SHA256 || old.IsPublic || old.IsTombstone() {
		return false
	}
	next := old
	next.IsPublic = true
	return v.c.senders.Swap(old, next) == nil // After an error, the file stays private until the next query.
}
