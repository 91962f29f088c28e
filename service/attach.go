package service

import (
	"cmp"
	"context"
	"errors"
	"sync"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service/engine"
	"github.com/zyremesh/go-zyre/zyre"
)

// attached maps each *zyre.Node to its *Mesh, until either is closed.
var attached sync.Map

var errAttached = errors.New("service: the node already has a Mesh: use service.Of to share it")

// Of returns the Mesh of a node, and attaches one with default options if there is none. It is safe
// for concurrent use, so independent parts of a program can share the node's services. To set
// options, call [Attach] first. The error matches zyre.ErrClosed if the node is closed.
//
// [zyre.Node.Shutdown] closes the Mesh. If you call [Mesh.Close] yourself, the Mesh is closed for
// every part of the program that shares it.
func Of(node *zyre.Node) (*Mesh, error) {
	known, ok := attached.Load(node)
	if !ok {
		known, _ = attached.LoadOrStore(node, newMesh(node, Options{}))
	}
	return known.(*Mesh).attachOnce()
}

// Attach creates the Mesh of a node with the given options, and fails if the node already has one.
// The application still receives the node's other messages as events. Close the Mesh before the node,
// or call [zyre.Node.Shutdown], which closes both.
func Attach(node *zyre.Node, opts Options) (*Mesh, error) {
	m := newMesh(node, opts)
	if _, taken := attached.LoadOrStore(node, m); taken {
		return nil, errAttached
	}
	return m.attachOnce()
}

// attach connects the Mesh to its node.
func (m *Mesh) attach() (*Mesh, error) {
	for prefix, f := range map[string]func(*zyre.Event){engine.Magic + " ": m.receive, mapMagic + " ": m.receiveMap} {
		stop, err := m.node.Handle(prefix, f)
		if err != nil {
			m.detach()
			return nil, cmp.Or(m.checkNode(), err) // The Mesh of a closed node keeps its prefixes.
		}
		m.stop = append(m.stop, stop)
	}
	m.stop = append(m.stop, m.node.Observe(zyre.Observer{Event: m.event, Present: true}), m.guard.OnChange(m.rulesChanged))
	// A node that is already closed sends no Stop to the observer.
	if err := m.checkNode(); err != nil {
		m.detach()
		return nil, err
	}
	hooks.LayersOf(m.node).Add(m.layer)
	return m, nil
}

// checkNode returns zyre.ErrClosed if the node is closed.
func (m *Mesh) checkNode() error {
	return m.node.WaitFor(context.Background(), func() bool { return true })
}

// detach disconnects the Mesh from its node.
func (m *Mesh) detach() {
	for _, stop := range m.stop {
		stop()
	}
	m.halt()
	hooks.LayersOf(m.node).Remove(m.layer)
}
