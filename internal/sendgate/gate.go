// Package sendgate lets package filemq restrict a server engine without a public API. It works like
// package hooks, which a pure package cannot import.
package sendgate

import "github.com/zyremesh/go-zyre/curve"

// Func reports whether a file may be sent or announced to a client. If not, the subscription pauses at
// that file. An empty path asks whether the client may count as behind. A nil Func allows everything.
type Func func(client string, key curve.Key, path, sha256 string) bool

// Slot holds the Func of the engine that embeds it.
type Slot struct{ maySend Func }

func (s *Slot) gate() *Func { return &s.maySend }

// Of returns the Func of an engine. Paused subscriptions call it again at each Tick.
func Of(engine interface{ gate() *Func }) *Func { return engine.gate() }
