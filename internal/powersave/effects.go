// Package powersave contains the effects of package node that reduce idle traffic. They have no public API, and a
// driver may ignore them.
package powersave

// Effects are the part of node.Effects that only package zyre performs.
type Effects struct {
	// RequestsBeacons means to broadcast the zero zre.Beacon, which asks nodes with slow beacons for theirs.
	RequestsBeacons bool
	// PingedLinks are accepted links whose failure PINGs detect, so that TCP keep-alives can wait.
	PingedLinks []uint64
}

// Slot holds the Effects of the value that embeds it.
type Slot struct{ effects Effects }

func (s *Slot) powerEffects() *Effects { return &s.effects }

// Of returns the Effects in a node.Effects.
func Of(fx interface{ powerEffects() *Effects }) *Effects { return fx.powerEffects() }
