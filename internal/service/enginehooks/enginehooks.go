// Package enginehooks lets package service pass inputs to its engine without a public API. It works like
// package hooks, which a pure package cannot import.
package enginehooks

import "github.com/zyremesh/go-zyre/internal/mono"

// Engine contains the hooks of an engine.
type Engine struct {
	// Discovered precedes Joined, and reports when the instance appeared. Without it, no call waits for
	// further instances.
	Discovered func(at mono.Time, service string)
}

// Offer contains the steps that precede Drain when the node of an endpoint shuts down.
type Offer struct {
	// Divert sends queued and new remote calls to other instances, while any is known.
	Divert func()
	// Seal is like Drain, but nested calls are still served until Drain is called.
	Seal func(now mono.Time)
	// HasOnlyNestedCalls reports whether all other calls have ended.
	HasOnlyNestedCalls func() bool
}

// Call contains what the driver knows about an outgoing call. Set it before the first Pull.
type Call struct {
	IsNested bool // a handler makes the call
}

// Run contains what the driver knows about a run of a handler. Set it before Finish.
type Run struct {
	WasInterrupted bool // it has failed because its service or node is closing
}

// Slot holds the hooks of the struct that embeds it.
type Slot[T any] struct{ value T }

func (s *Slot[T]) hooks() *T { return &s.value }

// Of returns the hooks of holder.
func Of[T any](holder interface{ hooks() *T }) *T { return holder.hooks() }
