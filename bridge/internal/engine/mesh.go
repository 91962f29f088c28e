package engine

import (
	"slices"

	services "github.com/zyremesh/go-zyre/service/engine"
	"github.com/zyremesh/go-zyre/zre"
)

// mesh knows who offers the services that cross.
type mesh struct {
	offers  map[string][]zre.ID // by service; sorted
	bridges map[zre.ID]bool
}

func newMesh(names []string) mesh {
	m := mesh{offers: map[string][]zre.ID{}, bridges: map[zre.ID]bool{}}
	for _, name := range names {
		m.offers[name] = nil
	}
	return m
}

// Offers notes that a peer has joined or left a group. Unlike Member, it must not wait behind
// shouts.
func (e *Engine) Offers(peer zre.ID, group string, joined bool) {
	if group == BusyGroup {
		delete(e.mesh.bridges, peer)
		if joined {
			e.mesh.bridges[peer] = true
		}
	}
	name, isService := services.ServiceOf(group)
	peers, crosses := e.mesh.offers[name]
	if !isService || !crosses {
		return
	}
	peers = slices.DeleteFunc(peers, func(id zre.ID) bool { return id == peer })
	if joined {
		peers = append(peers, peer)
		slices.SortFunc(peers, zre.ID.Compare)
	}
	e.mesh.offers[name] = peers
}

// Exited notes that a peer has exited. Unlike Gone, it must not wait behind shouts.
func (e *Engine) Exited(peer zre.ID) {
	delete(e.mesh.bridges, peer)
	for name := range e.mesh.offers { // in any order
		e.Offers(peer, services.Group(name), false)
	}
}

// instances returns the peers that offer a service and are no bridges.
func (m *mesh) instances(name string) (ids []zre.ID) {
	for _, id := range m.offers[name] {
		if !m.bridges[id] {
			ids = append(ids, id)
		}
	}
	return ids
}
