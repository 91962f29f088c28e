// Package nodefx contains the effects of package node that have no public API. A driver may ignore them.
package nodefx

// Effects are the part of node.Effects that only package zyre performs.
type Effects struct {
	// RequestsBeacons means to broadcast the zero zre.Beacon, which asks nodes with slow beacons for theirs.
	RequestsBeacons bool
	// PingedLinks are accepted links whose failure PINGs detect, so that TCP keep-alives can wait.
	PingedLinks []uint64
	// HasRecovered means that an evasive or silent peer is ready again, for which ZRE has no event.
	HasRecovered bool
}

// Slot holds the Effects of the value that embeds it.
type Slot struct{ effects Effects }

func (s *Slot) nodeEffects() *Effects { return &s.effects }

// Of returns the Effects in a node.Effects.
func Of(fx interface{ nodeEffects() *Effects }) *Effects { return fx.nodeEffects() }
