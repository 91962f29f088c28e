package service

import (
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// silentPoll is how often the state of a silent peer is checked. No event reports its recovery.
const silentPoll = time.Second

// avoidSilent makes calls prefer other instances while a peer is silent. It does not call the node.
func (m *Mesh) avoidSilent(id zyre.ID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.silent[id] == nil && m.ctx.Err() == nil {
		m.engine.SetSilent(id, true)
		m.silent[id] = time.AfterFunc(silentPoll, func() { m.checkSilent(id) })
	}
}

// checkSilent stops avoiding a peer that has recovered or exited.
func (m *Mesh) checkSilent(id zyre.ID) {
	peer, connected := m.node.Peer(id)
	m.mu.Lock()
	defer m.mu.Unlock()
	if connected && peer.State == zyre.Silent && m.ctx.Err() == nil {
		m.silent[id].Reset(silentPoll)
		return
	}
	delete(m.silent, id)
	m.engine.SetSilent(id, false)
}
