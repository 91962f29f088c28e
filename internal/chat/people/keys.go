package people

import (
	"maps"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/zyre"
)

// Any member can run a node with the ID of another. A node's ID therefore stands for one key only: the first one that
// has used it, which the chat stores and never replaces. Everybody else has a Who.KeyTag, which names their key.

// maxOwners limits the IDs in each table. The stored one never evicts, because an ID must not change its meaning.
const maxOwners = 2 * MaxContacts

// owners contains the tags of the keys that have used IDs.
type owners struct {
	stored map[zyre.ID]string // nil if the chat stores nothing
	recent map[zyre.ID]string // the other IDs of this run, with "" if several keys have used one
}

// Owners returns a copy of the table that RestoreOwners needs.
func (d *Directory) Owners() map[zyre.ID]string { return maps.Clone(d.owners.stored) }

// RestoreOwners keeps the table of an earlier run, and adds to it from now on. Call it after Restore, because
// release 0.5.0 has stored only the keys of contacts.
func (d *Directory) RestoreOwners(stored map[zyre.ID]string) {
	d.owners.stored = map[zyre.ID]string{}
	maps.Copy(d.owners.stored, stored)
	for id, contact := range d.contacts {
		d.noteOwner(id, contact.Key, contact.KeyTag == "")
		contact.KeyTag = d.KeyTag(id, contact.Key)
	}
}

func (d *Directory) noteOwner(id zyre.ID, key curve.Key, mayStore bool) {
	o := &d.owners
	if _, isStored := o.stored[id]; isStored || key == (curve.Key{}) {
		return
	}
	tag := model.KeyTagOf(key)
	previous, wasSeen := o.recent[id]
	switch {
	case wasSeen && previous != tag:
		o.recent[id] = ""
	case mayStore && o.stored != nil && len(o.stored) < maxOwners:
		o.stored[id] = tag
	case !wasSeen:
		if len(o.recent) >= maxOwners {
			clear(o.recent)
		}
		o.recent[id] = tag
	}
}

// KeyTag returns Who.KeyTag for a node with a key.
func (d *Directory) KeyTag(id zyre.ID, key curve.Key) string {
	if key == (curve.Key{}) {
		return ""
	}
	if tag := model.KeyTagOf(key); tag != d.owners.stored[id] {
		return tag
	}
	return ""
}

// ClaimedKeyTag returns Who.KeyTag for a claim that has come without a key.
func (d *Directory) ClaimedKeyTag(id zyre.ID) string {
	if _, isStored := d.owners.stored[id]; isStored {
		return ""
	}
	return d.owners.recent[id]
}

// HasKey reports whether a node with a key is the one that an ID and a Who.KeyTag mean. Without a tag, and without
// a stored owner, it is unless another key has used the ID in this run.
func (d *Directory) HasKey(id zyre.ID, tag string, key curve.Key) bool {
	if tag == "" {
		var isKnown bool
		if tag, isKnown = d.owners.stored[id]; !isKnown {
			tag, isKnown = d.owners.recent[id]
		}
		if !isKnown {
			return true
		}
	}
	return tag == model.KeyTagOf(key)
}

// Is reports whether a node with the ID of a person is theirs: it has their authenticated name or else their key.
func (d *Directory) Is(w model.Who, member string, key curve.Key) bool {
	if w.Member != "" {
		return w.Member == member
	}
	return d.HasKey(w.Node, w.KeyTag, key)
}
