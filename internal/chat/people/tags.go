package people

import (
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxCachedTags limits the cached keys of people who are neither online nor contacts, because peers choose
// the names in the history.
const maxCachedTags = 4096

// lookalikes indexes the people at this chat and at its peers by the appearance of their names. Skeletons
// are expensive, so a peer's message updates only the people of that peer.
type lookalikes struct {
	isStale      bool             // a guest or name of this chat may have changed
	stalePeers   map[zyre.ID]bool // a guest or name of these may have changed
	areAllMarked bool             // the value of Directory.hasAuthenticatedNames for which the index was built

	byNode map[zyre.ID][]indexedPerson
	byKey  map[model.Digest][]string // the sorted results of fullID
	keys   map[model.Who]nameKeys    // cached results of keysOf
}

// nameKeys are the digests of the skeletons of Who.String. Skeletons can be many times as long as a name.
type nameKeys [2]model.Digest

type indexedPerson struct {
	id   string // see fullID
	keys nameKeys
}

func newLookalikes() lookalikes {
	return lookalikes{
		isStale: true, stalePeers: map[zyre.ID]bool{},
		byNode: map[zyre.ID][]indexedPerson{}, byKey: map[model.Digest][]string{}, keys: map[model.Who]nameKeys{},
	}
}

// fullID returns the text of which a tag is a prefix.
func fullID(a model.Address) string { return strings.ToUpper(a.ID() + "@" + a.Node.String()) }

// replace replaces the people of a node.
func (x *lookalikes) replace(node zyre.ID, people []indexedPerson) {
	if slices.Equal(x.byNode[node], people) {
		return
	}
	for _, person := range x.byNode[node] {
		for _, key := range person.keys {
			i, _ := slices.BinarySearch(x.byKey[key], person.id)
			x.byKey[key] = slices.Delete(x.byKey[key], i, i+1)
			if len(x.byKey[key]) == 0 {
				delete(x.byKey, key)
			}
		}
	}
	for _, person := range people {
		for _, key := range person.keys {
			i, _ := slices.BinarySearch(x.byKey[key], person.id)
			x.byKey[key] = slices.Insert(x.byKey[key], i, person.id)
		}
	}
	x.byNode[node] = people
	if len(people) == 0 {
		delete(x.byNode, node)
	}
}

// keysOf returns the keys of the result of WithMarks.
func (d *Directory) keysOf(w model.Who) nameKeys {
	cache := d.lookalikes.keys
	keys, isCached := cache[w]
	if isCached {
		return keys
	}
	for i, key := range model.Skeletons(w.String()) {
		keys[i] = model.HashOf([]string{key})
	}
	if len(cache) >= maxCachedTags+(1+model.MaxGuests)*(len(d.peers)+len(d.contacts)) {
		clear(cache)
	}
	cache[w] = keys
	return keys
}

// indexPeople replaces the people of a node in the index.
func (d *Directory) indexPeople(node zyre.ID, people []model.Who) {
	var indexed []indexedPerson
	for _, p := range people {
		indexed = append(indexed, indexedPerson{id: fullID(p.Address), keys: d.keysOf(d.WithMarks(p))})
	}
	d.lookalikes.replace(node, indexed)
}

// SetLocal replaces the people at this chat, whose names others may resemble. It keeps the slice.
func (d *Directory) SetLocal(people []model.Who) {
	slices.SortFunc(people, func(a, b model.Who) int { return strings.Compare(a.Guest, b.Guest) })
	d.local = people
	d.lookalikes.isStale = true
}

// updateLookalikes indexes the people who may have changed.
func (d *Directory) updateLookalikes() {
	x := &d.lookalikes
	if x.areAllMarked != d.hasAuthenticatedNames {
		x.areAllMarked = d.hasAuthenticatedNames
		x.isStale = true
		for id := range d.peers {
			x.stalePeers[id] = true
		}
	}
	if x.isStale {
		x.isStale = false
		d.indexPeople(d.node.ID(), d.local)
	}
	for id := range x.stalePeers {
		p := d.peers[id]
		host := p.Who()
		people := []model.Who{host}
		for _, g := range p.guests {
			people = append(people, host.GuestNamed(g.ID, g.Name))
		}
		d.indexPeople(id, people)
		delete(x.stalePeers, id)
	}
}

// removePeer removes the people of a peer that has exited.
func (x *lookalikes) removePeer(id zyre.ID) {
	delete(x.stalePeers, id)
	x.replace(id, nil)
}

// tag returns Who.Tag for the result of WithMarks: the shortest prefix of the ID that distinguishes it from
// the lookalikes, or "" if there are none. A fixed length would not do, because peers choose their own IDs
// and those of their guests.
func (d *Directory) tag(w model.Who) string {
	if w.IsAuthenticated() {
		return ""
	}
	d.updateLookalikes()
	own := fullID(w.Address)
	length := 0
	for _, key := range d.keysOf(w) {
		// The most similar IDs are the neighbors of own, which is listed up to once for each key.
		ids := d.lookalikes.byKey[key]
		i, _ := slices.BinarySearch(ids, own)
		for _, other := range ids[max(0, i-1):min(len(ids), i+len(nameKeys{})+1)] {
			if other == own {
				continue
			}
			length = max(length, model.MinTag)
			for length < len(own) && strings.HasPrefix(other, own[:length]) {
				length++
			}
		}
	}
	return own[:length]
}
