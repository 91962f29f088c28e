// Package dropqueue passes values to a function of the application without ever blocking the sender.
package dropqueue

import (
	"context"
	"sync"
	"time"
)

// DrainTimeout limits how long Close waits for the application to receive the remaining values.
const DrainTimeout = 1 * time.Second

// Queue passes values to the application in order, without blocking the sender.
// It keeps the newest max values. Its goroutine exists only while there are values.
type Queue[T any] struct {
	deliver func(T)
	max     int

	mu      sync.Mutex
	waiting []T // from first on
	first   int
	missed  uint64        // dropped because too many waited
	idle    chan struct{} // closed when the goroutine ends; nil without a goroutine
	closed  bool
}

// New returns a Queue that keeps up to limit values, and calls deliver for each.
func New[T any](limit int, deliver func(T)) *Queue[T] {
	return &Queue[T]{deliver: deliver, max: limit}
}

// Put reports whether there was room. If not, it drops the oldest value.
func (o *Queue[T]) Put(v T) (room bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.closed {
		return true
	}
	if room = len(o.waiting)-o.first < o.max; !room {
		o.pop()
		o.missed++
	}
	o.waiting = append(o.waiting, v)
	if o.idle == nil {
		o.idle = make(chan struct{})
		go o.run()
	}
	return room
}

// pop removes the oldest value. The caller must hold mu.
func (o *Queue[T]) pop() (v T) {
	var zero T
	v, o.waiting[o.first] = o.waiting[o.first], zero
	if o.first++; o.first >= o.max {
		n := copy(o.waiting, o.waiting[o.first:])
		clear(o.waiting[n:])
		o.waiting, o.first = o.waiting[:n], 0
	}
	return v
}

// run delivers values until none is left.
func (o *Queue[T]) run() {
	o.mu.Lock()
	defer o.mu.Unlock()
	for o.first < len(o.waiting) {
		v := o.pop()
		o.mu.Unlock()
		o.deliver(v)
		o.mu.Lock()
	}
	o.waiting, o.first = nil, 0
	close(o.idle)
	o.idle = nil
}

// Dropped returns how many values the application has missed.
func (o *Queue[T]) Dropped() uint64 {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.missed
}

// Close accepts no more values, and waits until the application has taken those that are
// left. After DrainTimeout or the end of ctx, it drops the rest. A call that has not
// returned may then still run.
func (o *Queue[T]) Close(ctx context.Context) {
	o.mu.Lock()
	o.closed = true
	idle := o.idle
	o.mu.Unlock()
	if idle == nil {
		return
	}
	timer := time.NewTimer(DrainTimeout)
	defer timer.Stop()
	select {
	case <-idle:
		return
	case <-timer.C:
	case <-ctx.Done():
	}
	o.mu.Lock()
	o.waiting, o.first = nil, 0
	o.mu.Unlock()
}
