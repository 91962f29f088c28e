// Package served defines the record that the service engine produces for each incoming call. It is
// internal so that the record does not become part of the engine's public API. Its path does, so it must not move.
package served

import "github.com/zyremesh/go-zyre/internal/mono"

// Call describes an incoming call that has ended.
type Call struct {
	Name    string    // the name that the caller sent, which need not be valid or offered
	Arrived mono.Time // mono.Never if the call was refused on arrival
	Err     error     // nil if the whole response was sent
}
