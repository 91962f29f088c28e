package engine

import (
	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// timer is the one deadline of a call, an answer, a run or an offer.
type timer struct {
	at    mono.Time
	place mono.HeapPlace
	owner interface {
		expired(e *Engine, now mono.Time)
	}
}

func (t *timer) isSet() bool { return t.place.Queued() }

// timers has the timers that are set, the earliest first.
type timers struct{ *mono.Heap[timer] }

func newTimers() timers {
	earlier := func(a, b *timer) bool { return a.at < b.at }
	return timers{mono.NewHeap(earlier, func(t *timer) *mono.HeapPlace { return &t.place })}
}

// set moves a timer to at; Never stops it.
func (h timers) set(t *timer, at mono.Time) {
	if at == mono.Never {
		h.Remove(t)
		return
	}
	t.at = at
	h.Put(t)
}

// Next returns when Tick has to be called.
func (e *Engine) Next() mono.Time {
	if t := e.timers.First(); t != nil {
		return t.at
	}
	return mono.Never
}

// Tick handles expired timers.
func (e *Engine) Tick(now mono.Time) {
	e.now = now
	for t := e.timers.First(); t != nil && t.at <= now; t = e.timers.First() {
		e.timers.Remove(t)
		t.owner.expired(e, now)
	}
}
