package box

import (
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// Members is what the roster or keyring of a secure node says at the moment.
type Members interface {
	// NameOf returns the member that has key, or "".
	NameOf(key curve.Key) string
	// HasName reports whether key is one of that member.
	HasName(key curve.Key, member string) bool
	// IsProved reports whether name is or was that of a member.
	IsProved(name string) bool
	// MayServe reports whether the owner of key may take letters for a service.
	MayServe(key curve.Key, service string) bool
}

// identities knows whose nodes the peers are. An ID is only a claim, so the first member under
// whose key the box has learned a name for it stays its owner.
type identities struct {
	members Members              // nil in an open mesh
	keys    map[zre.ID]curve.Key // keys of this node and the connected peers
	owners  map[zre.ID]string
}

// Proved reports the key of this node, or that of a peer before Entered.
func (e *Engine) Proved(id zre.ID, key curve.Key) { e.identities.keys[id] = key }

// MembersChanged reports that other peers may get letters now.
func (e *Engine) MembersChanged(now mono.Time) {
	for _, c := range e.outbox.chains { // in any order
		if c.phase != sending {
			e.outbox.tryAtOnce(now, c)
		}
	}
}

// ownerOf returns the member that an ID belongs to, or "". A name of another mesh does not count.
func (ids *identities) ownerOf(id zre.ID) string {
	owner := ids.owners[id]
	if owner == "" || ids.members == nil || !ids.members.IsProved(owner) {
		return ""
	}
	return owner
}

// isFalse reports whether a node with key uses the ID of another member.
func (ids *identities) isFalse(id zre.ID, key curve.Key) bool {
	owner := ids.ownerOf(id)
	return owner != "" && !ids.members.HasName(key, owner)
}

// adopt returns the owner of an ID, which becomes the member with key if there is none.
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

// trimOwners forgets the owners of IDs that no name means and no letter waits for, once there are
// too many.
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

// admits reports whether a peer may get a letter.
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
	return l.To.IsZero() || !ids.isFalse(id, key)
}

// receivers returns the instances that may get a letter.
func (o *Outbox) receivers(l *Letter) []zre.ID {
	all := o.instancesOf(l.Service)
	isBarred := func(id zre.ID) bool { return !o.admits(l, id) }
	if !slices.ContainsFunc(all, isBarred) {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), isBarred)
}

// barredPeer returns an instance that would get a letter if its key allowed that, or zero.
func (o *Outbox) barredPeer(l *Letter) zre.ID {
	for _, id := range o.instancesOf(l.Service) {
		isMeant := l.To == id || l.To.IsZero() && l.Member == ""
		if isMeant && !o.admits(l, id) {
			return id
		}
	}
	return zre.ID{}
}
