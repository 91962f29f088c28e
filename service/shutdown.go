package service

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/goroutine"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/naming"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/internal/service/enginehooks"
	"github.com/zyremesh/go-zyre/internal/text/errtext"
	"github.com/zyremesh/go-zyre/zyre"
)

// isApplication reports whether the application offers the endpoint, as opposed to a layer.
func (s *Service) isApplication() bool {
	switch s.name[:strings.Index(s.name, "/")+1] {
	case naming.MapService, naming.LeaseService, naming.ChatService:
		return false
	}
	return !hooks.Of(s).IsLayer
}

// isOffered reports whether the endpoint still accepts any calls. The caller must hold the Mesh's mu.
func (s *Service) isOffered() bool { return slices.Contains(s.group.own, s) }

// shutDown is called when Node.Shutdown reaches an endpoint.
//
// The application's endpoints that are adjacent in the order of Shutdown stay open to each other's handlers,
// and close with the oldest one. They cannot stay longer, because their handlers may use the next layer.
func (s *Service) shutDown(ctx context.Context) error {
	if !s.isApplication() {
		return s.Close(ctx)
	}
	m := s.mesh
	var err error
	if !s.seal(ctx) {
		err = s.Close(ctx)
	}
	next := hooks.LayersOf(m.node).Below(s.layer)
	m.mu.Lock()
	endpoints := m.applicationEndpoints()
	isOldest := !slices.ContainsFunc(endpoints, func(other *Service) bool { return other.layer == next })
	sealed := slices.DeleteFunc(slices.Clone(m.sealed), func(other *Service) bool { return !other.isOffered() })
	m.mu.Unlock()
	if isOldest {
		for _, other := range sealed {
			err = cmp.Or(err, other.Close(ctx))
		}
	}
	return err
}

// seal diverts the calls of all the application's endpoints, closes s to all but nested calls, and waits for
// its other calls. It reports false if ctx is done first, or if s is being closed already.
func (s *Service) seal(ctx context.Context) bool {
	m := s.mesh
	offer := enginehooks.Of(s.offer)
	m.mu.Lock()
	for _, other := range m.applicationEndpoints() {
		enginehooks.Of(other.offer).Divert()
	}
	if s.isOffered() {
		s.isClosing = true
		m.sealed = append(m.sealed, s)
		offer.Seal(m.clock.Now())
	}
	m.perform()
	m.mu.Unlock()
	_ = m.announce(s.group.name) // It fails only if the node has closed, which also ends its groups.
	isAnswered := m.waitUntil(ctx, offer.HasOnlyNestedCalls)
	m.mu.Lock()
	defer m.mu.Unlock()
	return isAnswered && s.isOffered()
}

// isInHandler reports whether a call with ctx is made on behalf of a handler. The caller must hold mu.
func (m *Mesh) isInHandler(ctx context.Context) bool {
	if RequestOf(ctx) != nil {
		return true
	}
	if len(m.sealed) == 0 {
		return false // Identifying the goroutine is too slow for every call.
	}
	c := m.callbacks[goroutine.Current()]
	return c != nil && c.running != nil
}

var errEndpointClosed = errtext.New("this node is shutting down, and has closed the endpoint", ErrNoInstance, zyre.ErrClosed)

// callsClosedEndpoint reports whether req can go only to an endpoint that Shutdown has closed. Its handler would
// otherwise wait, and hold up the shutdown. The caller must hold mu.
func (m *Mesh) callsClosedEndpoint(req *engine.Request) bool {
	isClosed := func(s *Service) bool { return s.name == req.Name && !s.isOffered() }
	return slices.ContainsFunc(m.sealed, isClosed) && req.To == m.node.ID()
}

// applicationEndpoints returns the endpoints that the application offers. The caller must hold mu.
func (m *Mesh) applicationEndpoints() (all []*Service) {
	for _, g := range m.services {
		for _, s := range g.own {
			if s.isApplication() {
				all = append(all, s)
			}
		}
	}
	return all
}
