package node

import (
	"slices"

	"github.com/zyremesh/go-zyre/zre"
)

// peerTable holds the peers: in a map, and sorted by ID so that loops have a fixed order.
type peerTable struct {
	byID      map[zre.ID]*peer
	sorted    []*peer
	lastFound *peer // the result of the last get: the messages of a stream ask for the same peer
}

func (t *peerTable) get(id zre.ID) *peer {
	if t.lastFound != nil && t.lastFound.id == id {
		return t.lastFound
	}
	p := t.byID[id]
	if p != nil {
		t.lastFound = p
	}
	return p
}

func (t *peerTable) add(p *peer) {
	i, _ := slices.BinarySearchFunc(t.sorted, p.id, comparePeer)
	t.sorted = slices.Insert(t.sorted, i, p)
	t.byID[p.id] = p
}

func (t *peerTable) remove(p *peer) {
	if i, ok := slices.BinarySearchFunc(t.sorted, p.id, comparePeer); ok {
		t.sorted = slices.Delete(t.sorted, i, i+1)
		delete(t.byID, p.id)
		p.phase = phaseRemoved
	}
	if t.lastFound == p {
		t.lastFound = nil
	}
}

func comparePeer(p *peer, id zre.ID) int { return p.id.Compare(id) }
