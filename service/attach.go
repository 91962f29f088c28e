package service

import (
	"cmp"
	"context"
	"errors"
	"sync"

	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/service/engine"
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
	m, _, err := obtain(node, Options{})
	return m, err
}

// Attach creates the Mesh of a node with the given options, and fails if Of or Attach has already
// returned one. The application still receives the node's other messages as events. Close the Mesh
// before the node, or call [zyre.Node.Shutdown], which closes both.
func Attach(node *zyre.Node, opts Options) (*Mesh, error) {
	m, wasClaimed, err := obtain(node, opts)
	if wasClaimed && !hooks.Of(&opts).Borrow {
		return nil, errAttached
	}
	return m, err
}

// ownership records who decides when a Mesh closes.
type ownership uint8

const (
	unclaimed ownership = iota // at most a borrower uses it: see hooks.MeshOptions
	claimed                    // the application has it
	released                   // its borrower is closing it
)

// obtain returns the Mesh of a node, which it creates if necessary. The first caller that is not a
// borrower claims it, and sets its options.
func obtain(node *zyre.Node, opts Options) (m *Mesh, wasClaimed bool, err error) {
	if err := goroutine.CheckReentry(node); err != nil {
		return nil, false, err
	}
	for {
		known, ok := attached.Load(node)
		if !ok {
			known, _ = attached.LoadOrStore(node, newMesh(node, opts))
		}
		if m, err = known.(*Mesh).attachOnce(); err != nil {
			return nil, false, err
		}
		if before := m.claim(opts); before != released {
			return m, before == claimed, nil
		}
		<-m.done
	}
}

// claim passes an unclaimed Mesh to the application, and returns its previous ownership.
func (m *Mesh) claim(opts Options) ownership {
	m.mu.Lock()
	defer m.mu.Unlock()
	before := m.ownership
	if before == unclaimed && !hooks.Of(&opts).Borrow {
		m.ownership = claimed
		m.log.Store(cmp.Or(opts.Logger, m.node.Logger()))
		m.engine.Configure(opts.Limits, opts.Patient)
		m.pacer.Limit(cmp.Or(opts.Limits.Message, defaultMessage))
	}
	return before
}

// release implements hooks.Mesh.Release.
func (m *Mesh) release(ctx context.Context) error {
	m.mu.Lock()
	if m.ownership == claimed {
		m.mu.Unlock()
		return nil
	}
	m.ownership = released
	m.mu.Unlock()
	return m.Close(ctx)
}

// attach connects the Mesh to its node.
func (m *Mesh) attach() (*Mesh, error) {
	endStandIn(m.node)
	m.nodeStart = m.clock.Now().Add(-hooks.Of(m.node).Discovery(false).Uptime)
	stop, err := hooks.Of(m.node).HandleAll(engine.Magic+" ", m.receive)
	if err == nil {
		m.stopReceiving = stop
		m.stop = append(m.stop, stop)
		stop, err = m.node.Handle(mapMagic+" ", m.receiveMap)
	}
	if err != nil {
		m.detach()
		return nil, cmp.Or(checkNode(m.node), err) // The Mesh of a closed node keeps its prefixes.
	}
	m.stop = append(m.stop, stop)
	m.stop = append(m.stop, m.node.Observe(zyre.Observer{Event: m.event, Present: true}), m.guard.OnChange(m.rulesChanged))
	m.isObserving.Store(true)
	// A node that is already closed sends no Stop to the observer.
	if err := checkNode(m.node); err != nil {
		m.detach()
		return nil, err
	}
	hooks.LayersOf(m.node).Add(m.layer)
	return m, nil
}

// checkNode returns zyre.ErrClosed if the node is closed.
func checkNode(node *zyre.Node) error {
	return node.WaitFor(context.Background(), func() bool { return true })
}

// detach disconnects the Mesh from its node.
func (m *Mesh) detach() {
	for _, stop := range m.stop {
		stop()
	}
	m.halt()
	hooks.LayersOf(m.node).Remove(m.layer)
}
