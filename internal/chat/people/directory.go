// Package people knows who the chat's users can meet: the peers that are online, the contacts that have been, their
// guests, and how to show their names so that nobody can pass for somebody else.
//
// A Directory is not safe for concurrent use: one lock of its owner guards it with all its peers.
package people

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/zyre"
)

// MaxContacts limits the contacts. See evictContact.
const MaxContacts = 1000

// A Guest is a person who uses a chat through a browser.
type Guest struct {
	ID   string    `json:"id"`
	Name string    `json:"name"`
	Here bool      `json:"here,omitempty"`
	Seen time.Time `json:"seen,omitzero"` // only in the profile of the guest's host
}

// A Peer is a connected node. Its exported fields must not change after Enter.
type Peer struct {
	ID           zyre.ID
	Key          curve.Key
	NodeName     string
	Member       string // the authenticated name of its key
	Command      string // the name of a short-lived zyre command that is not a person
	IsPersistent bool   // it is a chat that keeps its ID across restarts, so it becomes a contact

	keyTag string // see model.Who
	nick   string // the name in its presence, if that is acceptable
	guests []Guest
}

// Who returns the host of the peer.
func (p *Peer) Who() model.Who {
	return model.Who{Node: p.ID, Name: cmp.Or(p.nick, p.NodeName), Member: p.Member, KeyTag: p.keyTag}
}

// Guests returns the guests in its latest presence. The caller must not modify the slice.
func (p *Peer) Guests() []Guest { return p.guests }

// A Contact is a chat with a persistent ID that has been online before, so that whispers can wait for it.
type Contact struct {
	model.Who
	Key    curve.Key `json:"key,omitzero"`
	Guests []Guest   `json:"guests,omitempty"`
	Seen   time.Time `json:"seen"`
}

// A Node provides the chat's own ID, and the names of the roster or keyring. *zyre.Node implements it.
type Node interface {
	ID() zyre.ID
	Owners(name string) (owners []zyre.Identity, reserved bool)
}

// A Directory contains the people that a chat knows.
type Directory struct {
	now  func() time.Time
	node Node

	peers      map[zyre.ID]*Peer
	contacts   map[zyre.ID]*Contact
	local      []model.Who // see SetLocal
	lookalikes lookalikes
	owners     owners
	// hasAuthenticatedNames is set once any key in this mesh is known to have a name. From then on,
	// all other names are marked as doubtful.
	hasAuthenticatedNames bool
}

// New returns an empty directory. now is the wall clock.
func New(now func() time.Time) *Directory {
	return &Directory{
		now: now, peers: map[zyre.ID]*Peer{}, contacts: map[zyre.ID]*Contact{},
		lookalikes: newLookalikes(), owners: owners{recent: map[zyre.ID]string{}},
	}
}

// SetNode must be called before any method other than Restore and RestoreOwners.
func (d *Directory) SetNode(node Node) { d.node = node }

// NoteMember records that the mesh has an authenticated name, unless name is empty.
func (d *Directory) NoteMember(name string) {
	d.hasAuthenticatedNames = d.hasAuthenticatedNames || name != ""
}

// Enter adds a peer that has connected.
func (d *Directory) Enter(p *Peer) {
	d.NoteMember(p.Member)
	d.noteOwner(p.ID, p.Key, p.IsPersistent)
	p.keyTag = d.KeyTag(p.ID, p.Key)
	d.peers[p.ID] = p
	d.lookalikes.stalePeers[p.ID] = true
	d.remember(p)
}

// Exit removes a peer. Its contact remains.
func (d *Directory) Exit(p *Peer) {
	d.remember(p)
	delete(d.peers, p.ID)
	d.lookalikes.removePeer(p.ID)
}

// SetPresence applies the name and guests that a peer announces. It ignores invalid ones, and never lets a peer
// rename a member or take a member's name.
func (d *Directory) SetPresence(p *Peer, name string, guests []Guest) {
	p.nick = ""
	if name, err := model.CleanName(name); err == nil && p.Member == "" && !d.IsReserved(name) {
		p.nick = name
	}
	p.guests = nil
	for _, guest := range guests[:min(len(guests), model.MaxGuests)] {
		isRepeated := slices.ContainsFunc(p.guests, func(other Guest) bool { return other.ID == guest.ID })
		if name, err := model.CleanName(guest.Name); err == nil && model.IsHex(guest.ID, model.GuestDigits) && !isRepeated {
			p.guests = append(p.guests, Guest{ID: guest.ID, Name: name, Here: guest.Here})
		}
	}
	d.lookalikes.stalePeers[p.ID] = true
	d.remember(p)
}

// remember updates the contact for a peer with a persistent ID.
func (d *Directory) remember(p *Peer) {
	if !p.IsPersistent {
		return
	}
	d.contacts[p.ID] = &Contact{Who: p.Who(), Key: p.Key, Guests: p.guests, Seen: d.now()}
	if len(d.contacts) > MaxContacts {
		d.evictContact()
	}
}

// evictContact forgets the least recently seen contact of the key that has the most, so that a member who
// keeps changing IDs displaces only their own.
func (d *Directory) evictContact() {
	all := slices.Collect(maps.Values(d.contacts))
	perKey := map[curve.Key]int{}
	for _, a := range all {
		perKey[a.Key]++
	}
	first := slices.MinFunc(all, func(a, b *Contact) int {
		return cmp.Or(cmp.Compare(perKey[b.Key], perKey[a.Key]), a.Seen.Compare(b.Seen))
	})
	delete(d.contacts, first.Node)
}

// Contacts returns copies of all contacts, in any order. Those who are online count as seen now.
func (d *Directory) Contacts() (all []*Contact) {
	for id, contact := range d.contacts {
		if d.peers[id] != nil {
			contact.Seen = d.now()
		}
		all = append(all, new(*contact))
	}
	return all
}

// Restore adds the Contacts of an earlier run. It skips nil.
func (d *Directory) Restore(contacts []*Contact) {
	for _, contact := range contacts {
		if contact != nil {
			d.contacts[contact.Node] = contact
			d.NoteMember(contact.Member)
		}
	}
}

// Forget removes a contact who is offline, and reports whether there was one.
func (d *Directory) Forget(id zyre.ID) bool {
	if d.peers[id] != nil || d.contacts[id] == nil {
		return false
	}
	delete(d.contacts, id)
	return true
}

// ForgetAbsent removes the contacts who have been offline for longer than limit, and reports whether there were any.
func (d *Directory) ForgetAbsent(limit time.Duration) (changed bool) {
	for id, contact := range d.contacts {
		if d.now().Sub(contact.Seen) > limit && d.Forget(id) {
			changed = true
		}
	}
	return changed
}

// Host returns the host of a peer or contact that has both an ID and a key.
func (d *Directory) Host(id zyre.ID, key curve.Key) (_ model.Who, isKnown bool) {
	if p := d.peers[id]; p != nil && p.Key == key {
		return p.Who(), true
	}
	if contact := d.contacts[id]; contact != nil && contact.Key == key {
		return contact.Who, true
	}
	return model.Who{}, false
}
