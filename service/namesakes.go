package service

import (
	"maps"
	"slices"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/namesake"
	"github.com/zyremesh/go-zyre/zyre"
)

// namesakes finds the instances that a restarted host has left behind. After a power cut, they would
// otherwise receive a share of the calls until the node notices their silence. Guarded by Mesh.mu.
type namesakes struct {
	names      map[zyre.ID]string // the names of the connected peers
	counts     map[string]int     // how many of them have each name; has no zero entries
	suspects   map[zyre.ID]bool   // the peers that are waiting for checkSuspects
	isChecking bool               // checkSuspects is running
}

func (t *namesakes) add(id zyre.ID, name string) {
	t.remove(id)
	t.names[id] = name
	t.counts[name]++
}

func (t *namesakes) remove(id zyre.ID) {
	name, isPeer := t.names[id]
	if !isPeer {
		return
	}
	delete(t.names, id)
	t.counts[name]--
	if t.counts[name] == 0 {
		delete(t.counts, name)
	}
}

// suspectNamesakes schedules a check of the instances of a service that have the same node name as a new
// one. The caller must hold mu. It does not call the node.
func (m *Mesh) suspectNamesakes(joiner zyre.ID, service string) {
	t := &m.twins
	if t.counts[t.names[joiner]] < 2 {
		return // without a scan of all instances
	}
	for id := range m.engine.Instances(service) {
		if name, isPeer := t.names[id]; isPeer && id != joiner && name == t.names[joiner] {
			t.suspects[id] = true
		}
	}
	if len(t.suspects) > 0 && !t.isChecking {
		t.isChecking = true
		go m.checkSuspects()
	}
}

// checkSuspects starts the checks. A failed one causes a Silent or Exit event, so nothing waits for it.
func (m *Mesh) checkSuspects() {
	for ids := m.takeSuspects(); len(ids) > 0; ids = m.takeSuspects() {
		for _, id := range ids {
			hooks.Of(m.node).CheckAlive(id, namesake.Recent)
		}
	}
}

// takeSuspects empties the set of suspects. If there were none, checkSuspects must return.
func (m *Mesh) takeSuspects() []zyre.ID {
	m.mu.Lock()
	defer m.mu.Unlock()
	ids := slices.SortedFunc(maps.Keys(m.twins.suspects), zyre.ID.Compare)
	clear(m.twins.suspects)
	m.twins.isChecking = len(ids) > 0
	return ids
}
