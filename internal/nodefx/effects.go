// Package nodefx contains the effects of package node, and the details of its inputs, that have no public API.
// A driver may ignore them.
package nodefx

import "github.com/zyremesh/go-zyre/zre"

// Effects are the part of node.Effects that only package zyre performs.
type Effects struct {
	// RequestsBeacons means to broadcast the zero zre.Beacon, which asks nodes with slow beacons for theirs.
	RequestsBeacons bool
	// AnswersRequest means that the node's beacon answers such a request.
	AnswersRequest bool
	// PingedLinks are accepted links whose failure PINGs detect, so that TCP keep-alives can wait.
	PingedLinks []uint64
	// HasRecovered means that an evasive or silent peer is ready again, for which ZRE has no event.
	HasRecovered bool
	// HasOverslept means that an EXIT reports a session which expired at the peer while this node did not run.
	HasOverslept bool
	// Blockers are the peers for which a whisper or shout has to wait.
	Blockers []zre.ID
}

// Reset empties fx, and keeps the memory that a stream of messages needs.
func (fx *Effects) Reset() { *fx = Effects{Blockers: fx.Blockers[:0]} }

// Slot holds the Effects of the value that embeds it.
type Slot struct{ effects Effects }

func (s *Slot) nodeEffects() *Effects { return &s.effects }

// Of returns the Effects in a node.Effects.
func Of(fx interface{ nodeEffects() *Effects }) *Effects { return fx.nodeEffects() }
