package hooks

import (
	"context"
	"slices"
	"sync"
	"time"
)

// Layer is something that Node.Shutdown closes before it closes the node.
type Layer struct {
	// Name identifies the layer in errors, such as `shared map "config"`.
	Name string
	// Close closes the layer.
	Close func(context.Context) error
	// InCallback reports whether Close would wait for the calling goroutine, because that runs a
	// handler of the layer. Shutdown must not block such a caller. It may be nil.
	InCallback func() bool
	// Stopping is called before Shutdown closes the first layer, with the time at which it will abort one, or the
	// zero time. It is called again if the context of Shutdown is canceled. It may be nil.
	Stopping func(deadline time.Time)
	// Delay names a peer for which Close has waited in vain, or is empty. Read it only after Close has returned.
	Delay string
	// IsEndpoint marks an endpoint of the application.
	IsEndpoint bool
	// IsPassive marks a layer that handlers may use, and that runs no code of the application. It stays open for as
	// long as any endpoint does.
	IsPassive bool
}

// Layers is the stack of a node's open layers. The zero value is empty and safe for concurrent use.
//
// Layers of this module use it instead of Node.OnShutdown for two reasons: it supports InCallback,
// and a layer knows its *Layer before it is added, so Remove cannot race with the constructor.
type Layers struct {
	mu    sync.Mutex
	stack []*Layer
}

// LayersOf returns the layers of a zyre.Node.
func LayersOf(node Holder[Node]) *Layers { return Of(node).Layers }

// Add pushes l. Call it last in a constructor, because l.Close may run immediately.
func (s *Layers) Add(l *Layer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stack = append(s.stack, l)
}

// Remove removes l if it is present. Call it when the layer has finished closing, so that Shutdown
// waits for a layer that is still closing in the background.
func (s *Layers) Remove(l *Layer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := slices.Index(s.stack, l); i >= 0 {
		s.stack = slices.Delete(s.stack, i, i+1)
	}
}

// Top returns the layer that closes next, or nil.
func (s *Layers) Top() *Layer { return s.Below(nil) }

// Below returns the layer that closes after l, or nil. If l is nil, it returns the one that closes first.
func (s *Layers) Below(l *Layer) *Layer {
	older := s.All()
	if l != nil {
		older = older[:max(slices.Index(older, l), 0)]
	}
	hasEndpoint := slices.ContainsFunc(older, func(l *Layer) bool { return l.IsEndpoint })
	for _, next := range slices.Backward(older) {
		if !next.IsPassive || !hasEndpoint {
			return next
		}
	}
	return nil
}

// InCallback reports whether the calling goroutine runs a handler of any layer.
func (s *Layers) InCallback() bool {
	return slices.ContainsFunc(s.All(), func(l *Layer) bool { return l.InCallback != nil && l.InCallback() })
}

// Stopping calls the Stopping function of each layer.
func (s *Layers) Stopping(deadline time.Time) {
	for _, l := range s.All() {
		if l.Stopping != nil {
			l.Stopping(deadline)
		}
	}
}

// All returns a copy of the stack, oldest first. A layer's functions take its lock, under which it may call Remove.
func (s *Layers) All() []*Layer {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.stack)
}
