// Package enginehooks lets package service pass inputs to its engine without a public API. It works like
// package hooks, which a pure package cannot import.
package enginehooks

import "github.com/zyremesh/go-zyre/internal/mono"

// These codes tell Finish why a handler has failed. The caller receives code 500.
const (
	CodeCutShort    = -1 // something was canceled or closed, which is an interruption if the service is closing
	CodeInterrupted = -2 // its program is shutting down, and refuses further calls
)

// Hooks contains the hooks of an engine.
type Hooks struct {
	// Discovered precedes Joined, and reports when the instance appeared. Without it, no call waits for
	// further instances.
	Discovered func(at mono.Time, service string)
}

// Slot holds the Hooks of the engine that embeds it.
type Slot struct{ value Hooks }

func (s *Slot) hooks() *Hooks { return &s.value }

// Of returns the Hooks of an engine.
func Of(engine interface{ hooks() *Hooks }) *Hooks { return engine.hooks() }
