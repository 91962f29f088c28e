package hooks

import "unsafe"

// Ref is a *T that does not appear in type descriptors. It keeps unused code out of programs.
//
// The linker assumes that any type reachable from an interface value can be converted to an
// interface by reflection. It then keeps each of its methods that has the name and signature of a
// called interface method. Node.Listen and Node.Dial match those of zyre.Network, so a single *Node
// field in a handler adds all of the stream code to every program. Such types hold a Ref instead.
// TestAPlainNodeLinksNoStreams checks the result.
type Ref[T any] struct{ p unsafe.Pointer }

// RefTo returns a Ref to p. It keeps p alive like any pointer.
func RefTo[T any](p *T) Ref[T] { return Ref[T]{unsafe.Pointer(p)} }

// Get returns the pointer that RefTo was given.
func (r Ref[T]) Get() *T { return (*T)(r.p) }
