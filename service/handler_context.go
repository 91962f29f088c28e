package service

import (
	"context"
	"sync"
	"time"
)

// handlerContext is the context of a handler. Many handlers never wait for their context, so it creates
// the standard context that it stands for, with its timer, only when that is needed. It is never
// reused, because a handler may keep it.
type handlerContext struct {
	request  Request
	deadline time.Time // zero if there is none

	mu       sync.Mutex
	standard context.Context    // nil until it is needed
	stop     context.CancelFunc // cancels standard
	err      error              // why the context has ended while standard was nil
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
	c.checkDeadline()
	return c.err
}

// Value implements context.Context. Package context uses it to find the standard context, so that
// deriving another one starts no goroutine.
func (c *handlerContext) Value(key any) any {
	if key == (requestKey{}) {
		return &c.request
	}
	return c.materialize().Value(key)
}

// String keeps package fmt from reading the fields without the lock.
func (c *handlerContext) String() string { return "service.Handler" }

// cancel ends the context, unless it has ended already.
func (c *handlerContext) cancel() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.standard != nil {
		c.stop()
		return
	}
	c.checkDeadline()
	if c.err == nil {
		c.err = context.Canceled
	}
}

// checkDeadline does the work of the timer. The caller must hold mu.
func (c *handlerContext) checkDeadline() {
	if c.err == nil && !c.deadline.IsZero() && time.Until(c.deadline) <= 0 {
		c.err = context.DeadlineExceeded
	}
}

// materialize returns the standard context, which it creates in the current state if necessary.
func (c *handlerContext) materialize() context.Context {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.standard != nil {
		return c.standard
	}
	wasCanceled := c.err == context.Canceled
	if wasCanceled || c.deadline.IsZero() {
		c.standard, c.stop = context.WithCancel(context.Background())
	} else {
		c.standard, c.stop = context.WithDeadline(context.Background(), c.deadline)
	}
	if c.err != nil {
		c.stop()
	}
	return c.standard
}
