package box

import (
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// Members provides the current state of a secure node's roster or keyring.
type Members interface {
	// NameOf returns the name of the member with key, or "".
	NameOf(key curve.Key) string
	// HasName reports whether key belongs to member.
	HasName(key curve.Key, member string) bool
	// IsReserved reports whether name belongs or belonged to a member.
	IsReserved(name string) bool
	// MayServe reports whether the owner of key may receive letters for a service.
	MayServe(key curve.Key, service string) bool
}

// identities maps peers to members. IDs are not authenticated, so an ID is pinned to the member whose
// key it had when the box first learned a name for it.
type identities struct {
	members Members              // nil in a mesh without security
	keys    map[zre.ID]curve.Key // keys of this node and the connected peers
	owners  map[zre.ID]string
}

// Proved reports the authenticated key of this node or of a peer. For a peer, call it before Entered.
func (e *Engine) Proved(id zre.ID, key curve.Key) { e.identities.keys[id] = key }

// MembersChanged reports that the set of authorized receivers may have changed.
func (e *Engine) MembersChanged(now mono.Time) {
	for _, c := range e.outbox.chains { // in any order
		if c.phase != sending {
			e.outbox.retryNow(now, c)
		}
	}
}

// ownerOf returns the member that owns an ID, or "". It ignores a name stored in another mesh.
func (ids *identities) ownerOf(id zre.ID) string {
	owner := ids.owners[id]
	if owner == "" || ids.members == nil || !ids.members.IsReserved(owner) {
		return ""
	}
	return owner
}

// isImpostor reports whether a node with key is using another member's ID.
func (ids *identities) isImpostor(id zre.ID, key curve.Key) bool {
	owner := ids.ownerOf(id)
	return owner != "" && !ids.members.HasName(key, owner)
}

// adopt returns the owner of an ID. If there is none, it assigns the ID to the member with key.
func (ids *identities) adopt(id zre.ID, key curve.Key) string {
	if owner := ids.ownerOf(id); owner != "" || ids.members == nil {
		return owner
	}
	member := ids.members.NameOf(key)
	if member != "" {
		ids.owners[id] = member
	}
	return member
}

// trimOwners forgets the owners of IDs that no name or pending letter refers to, once there are too
// many.
func (e *Engine) trimOwners() {
	owners := e.identities.owners
	if len(owners) <= 2*maxNames+len(e.outbox.chains) {
		return
	}
	needed := map[zre.ID]bool{}
	for _, k := range e.names.known { // in any order
		needed[k.Peer] = true
	}
	for _, c := range e.outbox.chains { // in any order
		needed[c.Letter.To] = true
	}
	for id := range owners { // in any order
		if !needed[id] {
			delete(owners, id)
		}
	}
}

// admits reports whether a peer is authorized to receive a letter.
func (ids *identities) admits(l *Letter, id zre.ID) bool {
	if ids.members == nil {
		return l.Member == ""
	}
	key := ids.keys[id]
	switch {
	case !ids.members.MayServe(key, l.Service):
		return false
	case l.Member != "":
		return ids.members.HasName(key, l.Member)
	}
	return l.To.IsZero() || !ids.isImpostor(id, key)
}

// receivers returns the instances that are authorized to receive a letter.
func (o *Outbox) receivers(l *Letter) []zre.ID {
	all := o.instancesOf(l.Service)
	isBarred := func(id zre.ID) bool { return !o.admits(l, id) }
	if !slices.ContainsFunc(all, isBarred) {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), isBarred)
}

// unauthorizedPeer returns an instance that matches a letter but is not authorized to receive it,
// or zero.
func (o *Outbox) unauthorizedPeer(l *Letter) zre.ID {
	for _, id := range o.instancesOf(l.Service) {
		isForAnyInstance := l.To.IsZero() && l.Member == ""
		isMeant := l.To == id || isForAnyInstance
		if isMeant && !o.admits(l, id) {
			return id
		}
	}
	return zre.ID{}
}
