package collector

import (
	"context"
	"sync"

	"github.com/zyremesh/go-zyre/zrelog"
)

// queue buffers the records waiting for the Sink.
type queue struct {
	maxRecords, maxBytes int
	ready                chan struct{} // signaled when there are records
	closed               chan struct{}

	mu    sync.Mutex
	list  []zrelog.Record
	bytes int
	room  chan struct{} // closed when there is room; nil if no caller is waiting
}

func newQueue(records, bytes int) *queue {
	return &queue{maxRecords: records, maxBytes: bytes, ready: make(chan struct{}, 1), closed: make(chan struct{})}
}

const (
	// valueBytes is about the memory of a decoded attribute, which may be encoded in one byte.
	valueBytes = 64
	// freeValues is how many attributes of a record the limit on records accounts for.
	freeValues = 16
)

// expansion returns the bytes by which a record with many attributes outgrows its encoding.
func expansion(r *zrelog.Record) int { return valueBytes * max(countValues(r.Attrs)-freeValues, 0) }

// countValues returns the number of values that v contains, including nested ones.
func countValues(v any) (n int) {
	switch v := v.(type) {
	case map[string]any:
		for _, inner := range v {
			n += 1 + countValues(inner)
		}
	case []any:
		for _, inner := range v {
			n += 1 + countValues(inner)
		}
	}
	return n
}

// full reports whether the queue has reached a limit. The caller must hold mu.
func (q *queue) full() bool { return len(q.list) >= q.maxRecords || q.bytes >= q.maxBytes }

// put waits for room and adds records with that size. If ctx ends, it drops them and reports false.
func (q *queue) put(ctx context.Context, records []zrelog.Record, bytes int) bool {
	for ctx.Err() == nil {
		q.mu.Lock()
		if !q.full() {
			q.add(records, bytes)
			q.mu.Unlock()
			return true
		}
		if q.room == nil {
			q.room = make(chan struct{})
		}
		room := q.room
		q.mu.Unlock()
		select {
		case <-room:
		case <-ctx.Done():
		}
	}
	return false
}

// try adds records if there is room.
func (q *queue) try(records []zrelog.Record, bytes int) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.full() {
		return false
	}
	q.add(records, bytes)
	return true
}

// add appends records, and wakes take. The caller must hold mu.
func (q *queue) add(records []zrelog.Record, bytes int) {
	q.list = append(q.list, records...)
	q.bytes += bytes
	select {
	case q.ready <- struct{}{}:
	default:
	}
}

// take waits for records and removes all of them, reusing the memory of used. It returns nil if the
// queue is closed and empty, or if ctx is done.
func (q *queue) take(ctx context.Context, used []zrelog.Record) []zrelog.Record {
	for {
		select {
		case <-q.ready:
		case <-q.closed:
		case <-ctx.Done():
			return nil
		}
		q.mu.Lock()
		list := q.list
		if len(list) > 0 {
			clear(used[:cap(used)])
			q.list = used[:0]
			q.bytes = 0
			if q.room != nil {
				close(q.room)
				q.room = nil
			}
		}
		q.mu.Unlock()
		if len(list) > 0 {
			return list
		}
		select {
		case <-q.closed:
			return nil
		default:
		}
	}
}

// size returns the number and the size of the waiting records.
func (q *queue) size() (records, bytes int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.list), q.bytes
}
