// Package hooks gives the packages of this module typed access to the few features of public types
// that applications do not need. Exporting them would make them a permanent part of the API.
//
// A public type embeds a Slot under an unexported name, and fills it when it is constructed:
//
//	type nodeHooks = hooks.Slot[hooks.Node]
//
//	type Node struct {
//		nodeHooks
//	}
//
// Another package of the module then calls hooks.Of(node). The compiler checks the argument, nothing
// depends on initialization order, and neither the field nor its method is visible to applications.
//
// Prefer an exported name if applications need the same feature, and an ordinary function in an
// internal package if the public API is enough to write it.
package hooks

// Slot stores the hooks of the struct that embeds it.
type Slot[T any] struct{ hooks T }

func (s *Slot[T]) slot() *T { return &s.hooks }

// Holder is a pointer to a struct that embeds a Slot.
type Holder[T any] interface{ slot() *T }

// Of returns the hooks of h. They are not synchronized: set them before h is shared.
func Of[T any](h Holder[T]) *T { return h.slot() }
