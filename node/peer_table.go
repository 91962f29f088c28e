package node

import (
	"slices"

	"github.com/zyremesh/go-zyre/zre"
)

// table holds the peers: in a map, and sorted by ID so that loops have a fixed order.
type table struct {
	byID   map[zre.ID]*peer
	sorted []*peer
	last   *peer // the result of the last get: the messages of a stream ask for the same peer
}

func (t *table) get(id zre.ID) *peer {
	if t.last != nil && t.last.id == id {
		return t.last
	}
	p := t.byID[id]
	if p != nil {
		t.last = p
	}
	return p
}

func (t *table) add(p *peer) {
	i, _ := slices.BinarySearchFunc(t.sorted, p.id, comparePeer)
	t.sorted = slices.Insert(t.sorted, i, p)
	t.byID[p.id] = p
}

func (t *table) remove(p *peer) {
	if i, ok := slices.BinarySearchFunc(t.sorted, p.id, comparePeer); ok {
		t.sorted = slices.Delete(t.sorted, i, i+1)
		delete(t.byID, p.id)
		p.phase = phaseRemoved
	}
	if t.last == p {
		t.last = nil
	}
}

func comparePeer(p *peer, id zre.ID) int { return p.id.Compare(id) }
