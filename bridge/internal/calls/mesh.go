package calls

import (
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/zre"
)

// mesh tracks which peers offer the bridged services.
type mesh struct {
	offers      map[string][]zre.ID // by service; sorted
	bridges     map[zre.ID][]string // with their groups of bridges
	answersKeys map[zre.ID]bool     // the members of naming.KeysGroup
	stopping    map[zre.ID]bool     // the members of naming.StoppingGroup
	closed      bool                // see MeshClosed

	mayServe func(peer zre.ID, service string) bool // see Config
}

func newMesh(names []string, mayServe func(zre.ID, string) bool) mesh {
	m := mesh{
		offers: map[string][]zre.ID{}, bridges: map[zre.ID][]string{}, mayServe: mayServe,
		answersKeys: map[zre.ID]bool{}, stopping: map[zre.ID]bool{},
	}
	for _, name := range names {
		m.offers[name] = nil
	}
	return m
}

// Offers records that a peer has joined or left a group. Unlike Member, it must not wait behind
// shouts.
func (e *Engine) Offers(peer zre.ID, group string, joined bool) {
	// BUSY is optional, so a third-party bridge may be only in the group of its site.
	if group == BusyGroup || strings.HasPrefix(group, naming.BridgeGroup) {
		e.mesh.noteBridge(peer, group, joined)
	}
	switch group {
	case naming.KeysGroup:
		e.mesh.answersKeys[peer] = joined
	case naming.StoppingGroup:
		e.mesh.stopping[peer] = joined
	}
	name, isService := engine.ServiceOf(group)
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

func (m *mesh) noteBridge(peer zre.ID, group string, joined bool) {
	groups := slices.DeleteFunc(m.bridges[peer], func(g string) bool { return g == group })
	if joined {
		groups = append(groups, group)
	}
	m.bridges[peer] = groups
	if len(groups) == 0 {
		delete(m.bridges, peer)
	}
}

// Exited records that a peer has exited. Unlike Gone, it must not wait behind shouts.
func (e *Engine) Exited(peer zre.ID) {
	delete(e.mesh.bridges, peer)
	delete(e.mesh.answersKeys, peer)
	delete(e.mesh.stopping, peer)
	for name := range e.mesh.offers { // in any order
		e.Offers(peer, engine.Group(name), false)
	}
}

// instances returns the peers that offer a service, may serve it, and are not bridges.
func (m *mesh) instances(name string) (ids []zre.ID) {
	for _, id := range m.offers[name] {
		if len(m.bridges[id]) > 0 {
			continue
		}
		if m.mayServe == nil || m.mayServe(id, name) {
			ids = append(ids, id)
		}
	}
	return ids
}

// OwnOffers records which of the bridged services the application offers on the bridge's own node.
func (e *Engine) OwnOffers(serves func(service string) bool) {
	for name, peers := range e.mesh.offers { // in any order
		if offered := serves(name); offered != slices.Contains(peers, e.cfg.ID) {
			e.Offers(e.cfg.ID, engine.Group(name), offered)
		}
	}
}

// MeshClosed records that the node can no longer make or receive calls. The services are withdrawn,
// so that other bridges get their calls.
func (e *Engine) MeshClosed() {
	if e.forwardsCalls() {
		e.notice(Warn, "the bridge no longer forwards calls, because the application has closed the node's service.Mesh")
	}
	e.mesh.closed = true
}

func (e *Engine) forwardsCalls() bool { return !e.isClosing() && !e.mesh.closed }
