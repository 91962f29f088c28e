// Package merge is part of tester: it merges items from several sources into timestamp order as
// they arrive. Each source adds its items in order. An item is emitted once no source can add an
// older one.
package merge

import (
	"math"
	"slices"
	"sync"
)

// Merger combines sources. A Merger and its sources are safe for concurrent use.
type Merger[T any] struct {
	mu      sync.Mutex
	emit    func(T)      // called with mu held
	sources []*Source[T] // guarded by mu
	held    int          // guarded by mu; items in all queues
}

// New returns a merger that passes items to emit, one call at a time. emit must not call
// the merger.
func New[T any](emit func(T)) *Merger[T] { return &Merger[T]{emit: emit} }

// Source adds items to a Merger.
type Source[T any] struct {
	m     *Merger[T]
	queue []item[T] // guarded by m.mu
	upTo  int64     // guarded by m.mu; nothing older will follow
	ended bool      // guarded by m.mu
}

type item[T any] struct {
	at int64
	v  T
}

// Source adds a source, which must not add items older than from. Later items from other sources
// are held until this source advances past them.
func (m *Merger[T]) Source(from int64) *Source[T] {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := &Source[T]{m: m, upTo: from}
	m.sources = append(m.sources, s)
	return s
}

// Tell adds an item. If at is earlier than the source's watermark (see UpTo), the watermark is used
// instead.
func (s *Source[T]) Tell(at int64, v T) {
	s.m.mu.Lock()
	defer s.m.mu.Unlock()
	s.upTo = max(s.upTo, at)
	s.queue = append(s.queue, item[T]{s.upTo, v})
	s.m.held++
	s.m.flush()
}

// Time guarantees that the source will add nothing older than at.
func (s *Source[T]) Time(at int64) {
	s.m.mu.Lock()
	defer s.m.mu.Unlock()
	s.upTo = max(s.upTo, at)
	s.m.flush()
}

// UpTo returns the source's watermark: the time before which it will add no more items.
func (s *Source[T]) UpTo() int64 {
	s.m.mu.Lock()
	defer s.m.mu.Unlock()
	return s.upTo
}

// End closes the source. Calling it again has no effect.
func (s *Source[T]) End() {
	s.m.mu.Lock()
	defer s.m.mu.Unlock()
	s.ended = true
	s.m.flush()
}

// flush passes on all items that need not wait. The caller must hold mu.
func (m *Merger[T]) flush() {
	for m.held > 0 {
		first := m.first()
		if first == nil || len(first.queue) == 0 {
			return // it may still add something older than all waiting items
		}
		next := first.queue[0]
		first.queue[0] = item[T]{}
		first.queue = first.queue[1:]
		m.held--
		m.emit(next.v)
	}
	m.sources = slices.DeleteFunc(m.sources, func(s *Source[T]) bool { return s.ended && len(s.queue) == 0 })
}

// first returns the source that has the oldest item, or may still add it. Of two, it returns the one that was
// added first. The caller must hold mu.
func (m *Merger[T]) first() *Source[T] {
	var first *Source[T]
	oldest := int64(math.MaxInt64)
	for _, s := range m.sources {
		at := s.upTo
		switch {
		case len(s.queue) > 0:
			at = s.queue[0].at
		case s.ended:
			continue
		}
		// An item goes before items of the same time that another source may still add.
		winsTie := at == oldest && len(first.queue) == 0 && len(s.queue) > 0
		if at < oldest || winsTie {
			first = s
			oldest = at
		}
	}
	return first
}
