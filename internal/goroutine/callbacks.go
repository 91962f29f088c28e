package goroutine

import "sync"

// Callbacks is the set of goroutines that run callbacks of one value. The zero value is empty,
// and safe for concurrent use.
type Callbacks struct {
	inside sync.Map // by ID
}

// Enter adds the calling goroutine, until leave is called.
func (c *Callbacks) Enter() (leave func()) {
	id := Current()
	if _, nested := c.inside.LoadOrStore(id, nil); nested {
		return func() {}
	}
	return func() { c.inside.Delete(id) }
}

// Inside reports whether the calling goroutine runs a callback.
func (c *Callbacks) Inside() bool {
	_, inside := c.inside.Load(Current())
	return inside
}
