package eventqueue

import "sync/atomic"

// A Mark is a position in the queue.
type Mark struct{ isPassed atomic.Bool }

// IsPassed reports whether the events before m have been returned. It can be true earlier if so many other events
// than messages are unread that the queue compacts them.
func (m *Mark) IsPassed() bool { return m.isPassed.Load() }

// MarkNextPut returns the position after the events of the next Put.
func (q *Queue) MarkNextPut() *Mark {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.nextMark == nil {
		q.nextMark = new(Mark)
	}
	return q.nextMark
}
