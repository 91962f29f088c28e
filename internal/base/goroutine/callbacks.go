package goroutine

import (
	"errors"
	"fmt"
	"runtime/debug"
	"sync"
)

// Callbacks is the set of goroutines that run callbacks of one value. The zero value is empty,
// and safe for concurrent use.
type Callbacks struct {
	// Not a sync.Map: the compiler would instantiate its generic code again in every package that uses a
	// type with a field of this one, such as zyre.Node.
	mu     sync.Mutex
	inside map[ID]bool
}

// Enter adds the calling goroutine, until leave is called.
func (c *Callbacks) Enter() (leave func()) {
	id := Current()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.inside[id] {
		return func() {} // the outer call removes it
	}
	if c.inside == nil {
		c.inside = map[ID]bool{}
	}
	c.inside[id] = true
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.inside, id)
	}
}

// Inside reports whether the calling goroutine is running a callback.
func (c *Callbacks) Inside() bool {
	id := Current()
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.inside[id]
}

// Run calls f as a callback, and waits for it. f runs on its own goroutine, so that neither a panic
// nor runtime.Goexit harms the caller. Both are returned as an error, a panic with its stack.
func (c *Callbacks) Run(f func()) error {
	result := make(chan error, 1)
	go func() {
		err := errors.New("the callback called runtime.Goexit")
		leave := c.Enter()
		defer func() {
			if p := recover(); p != nil {
				err = fmt.Errorf("the callback panicked: %v\n%s", p, debug.Stack())
			}
			leave()
			result <- err
		}()
		f()
		err = nil
	}()
	return <-result
}
