package servicecall

import "github.com/zyremesh/go-zyre/internal/mono"

// Served describes an incoming call that has ended.
type Served struct {
	Name    string    // the name that the caller sent, which need not be valid or offered
	Arrived mono.Time // mono.Never if the call was refused on arrival
	Err     error     // nil if the whole response was sent
}
