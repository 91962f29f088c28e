package service

import (
	"context"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/naming"
)

// handlerContext is the context of a handler. Many handlers never wait for their context, so it creates
// the standard context that it stands for, with its timer, only when that is needed. It is never
// reused, because a handler may keep it.
type handlerContext struct {
	request  Request
	deadline time.Time // zero if there is none

	mu       sync.Mutex
	standard *standardContext // nil until it is needed
	err      error            // why the context has ended while standard was nil
}

// Deadline implements context.Context.
func (c *handlerContext) Deadline() (time.Time, bool) { return c.deadline, !c.deadline.IsZero() }

// Done implements context.Context.
func (c *handlerContext) Done() <-chan struct{} { return c.materialize().Done() }

// Err implements context.Context.
func (c *handlerContext) Err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.standard != nil {
		return c.standard.Err()
	}
	if c.err == nil && !c.deadline.IsZero() && time.Until(c.deadline) <= 0 { // There is no timer yet.
		c.err = context.DeadlineExceeded
	}
	return c.err
}

// Value implements context.Context. Package context uses it to find the standard context, so that
// deriving another one starts no goroutine.
func (c *handlerContext) Value(key any) any {
	if key == (requestKey{}) {
		return &c.request
	}
	if key == (naming.UpkeepKey{}) { // The node looks for it in each send, which should not allocate.
		return nil
	}
	return c.materialize().Value(key)
}

// String keeps package fmt from reading the fields without the lock.
func (c *handlerContext) String() string { return "service.Handler" }

// end ends the context with err, unless it has ended already.
func (c *handlerContext) end(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.standard != nil {
		c.standard.end(err)
	} else if c.err == nil {
		c.err = err
	}
}

// materialize returns the standard context, which it creates in the current state if necessary.
func (c *handlerContext) materialize() context.Context {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.standard == nil {
		c.standard = newStandardContext(c.deadline, c.err)
	}
	return c.standard
}

// standardContext is a context of package context that can be ended with DeadlineExceeded before its
// deadline. The caller's timeout can arrive that early, because the deadline counts from the arrival of
// the request.
type standardContext struct {
	context.Context
	parent trigger
	stop   context.CancelFunc
}

// newStandardContext returns a context that has ended with err, unless that is nil. deadline may be zero.
func newStandardContext(deadline time.Time, err error) *standardContext {
	s := &standardContext{parent: trigger{Context: context.Background(), done: make(chan struct{})}}
	if err != nil {
		s.parent.fire(err)
	}
	if deadline.IsZero() {
		s.Context, s.stop = context.WithCancel(&s.parent)
	} else {
		s.Context, s.stop = context.WithDeadline(&s.parent, deadline)
	}
	return s
}

// end ends the context with err, unless it has ended already.
func (s *standardContext) end(err error) {
	if s.Err() == nil {
		s.parent.fire(err)
		<-s.Done()
	}
	s.stop()
}

// trigger is a context with one child, to which it passes any error. A CancelFunc can pass only Canceled.
type trigger struct {
	context.Context
	done     chan struct{}
	err      error  // set before done is closed
	endChild func() // nil until a child is derived
}

// Done implements context.Context.
func (t *trigger) Done() <-chan struct{} { return t.done }

// Err implements context.Context.
func (t *trigger) Err() error {
	if clock.IsClosed(t.done) {
		return t.err
	}
	return nil
}

// AfterFunc lets package context register the child without a goroutine.
func (t *trigger) AfterFunc(f func()) (stop func() bool) {
	t.endChild = f
	return func() bool { return false } // Ending the child again has no effect.
}

// fire ends t and its child. It may be called only once.
func (t *trigger) fire(err error) {
	t.err = err
	close(t.done)
	if t.endChild != nil {
		t.endChild()
	}
}
