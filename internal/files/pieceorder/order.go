// Package pieceorder lets package pieces tell a swarm.Fetch about the network without a public API. It works like
// package hooks, which a pure package cannot import.
package pieceorder

import "time"

// DistantFrom is the round-trip time from which a publisher counts as distant.
const DistantFrom = 50 * time.Millisecond

// Slot holds the setting of the engine that embeds it.
type Slot struct{ isDistant bool }

func (s *Slot) distant() *bool { return &s.isDistant }

// IsDistant returns the setting that makes an engine request its pieces in a random order, and more of them at a time.
// With a common order and slow redirects, one receiver would stay ahead, and forward every piece. Set it before
// the first publisher is added.
func IsDistant(engine interface{ distant() *bool }) *bool { return engine.distant() }
