package collector

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/zrelog"
)

// queue buffers the records waiting for the Sink.
type queue struct {
	maxRecords, maxBytes int
	ready                chan struct{} // signaled when there are records
	closed               chan struct{}
	added                atomic.Uint64 // all records so far
	spool                spooler       // nil if no record may wait

	mu    sync.Mutex
	list  []zrelog.Record
	taken int // how many records at the start of list are gone
	bytes int
	adds  []queueAdd   // the parts of the others
	room  clock.Signal // broadcast when there is room
	isDue bool         // list must not wait for commitInterval

	// Only take uses these.
	groupEnds time.Time // until when delayable records wait
	spooled   int       // how many records of list the spool has
}

// queueAdd is the size of the records that one call has added.
type queueAdd struct{ records, bytes int }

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

// waiting returns the records in the queue. The caller must hold mu.
func (q *queue) waiting() []zrelog.Record { return q.list[q.taken:] }

// full reports whether the queue has reached a limit. The caller must hold mu.
func (q *queue) full() bool { return len(q.waiting()) >= q.maxRecords || q.bytes >= q.maxBytes }

// put waits for room and adds records with that size. If ctx ends, it drops them and reports false.
func (q *queue) put(ctx context.Context, records []zrelog.Record, bytes int, u urgency) bool {
	for ctx.Err() == nil {
		q.mu.Lock()
		if !q.full() {
			q.add(records, bytes, u)
			q.mu.Unlock()
			return true
		}
		room := q.room.Next()
		q.mu.Unlock()
		select {
		case <-room:
		case <-ctx.Done():
		}
	}
	return false
}

// try adds records that cannot wait. Busy reporters keep the queue full, so these may fill it to twice its limits.
func (q *queue) try(records []zrelog.Record, bytes int, u urgency) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.waiting())/2 >= q.maxRecords || q.bytes/2 >= q.maxBytes {
		return false
	}
	q.add(records, bytes, u)
	return true
}

// add appends records, and wakes take. The caller must hold mu.
func (q *queue) add(records []zrelog.Record, bytes int, u urgency) {
	if len(records) > cap(q.list)-len(q.list) {
		q.list = slices.Grow(q.list, max(len(records), len(q.list))) // Append would grow a long list by only a quarter.
	}
	q.list = append(q.list, records...)
	q.added.Add(uint64(len(records)))
	q.bytes += bytes
	q.adds = append(q.adds, queueAdd{len(records), bytes})
	q.isDue = q.isDue || u == urgent || q.full()
	q.signal()
}

// hurry ends the delay of the waiting records.
func (q *queue) hurry() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.list) > 0 {
		q.isDue = true
		q.signal()
	}
}

// signal wakes take.
func (q *queue) signal() { clock.Wake(q.ready) }

// take waits until records are due, and removes about batch of them, reusing the memory of used. It returns nil if
// the queue is closed and empty, or if ctx is done.
//
// Taking all of them would stop the reading for as long as a slow Sink needs for a full queue, and
// reporters could not tell that from a collector that is stuck.
func (q *queue) take(ctx context.Context, used []zrelog.Record, batch int) []zrelog.Record {
	clear(used)
	var groupEnds <-chan time.Time
	for {
		select {
		case <-q.ready:
		case <-groupEnds:
		case <-q.closed:
		case <-ctx.Done():
			return nil
		}
		isClosed := clock.IsClosed(q.closed)
		if !isClosed && q.delay(batch) {
			if groupEnds == nil && q.spooled > 0 {
				groupEnds = time.After(time.Until(q.groupEnds))
			}
			continue
		}
		q.mu.Lock()
		list := q.remove(used[:0], batch)
		q.isDue = len(q.list) > 0
		q.room.Broadcast()
		q.mu.Unlock()
		if len(list) > 0 || isClosed {
			q.beginGroup(list)
			return list
		}
	}
}

// delay reports whether the records may go on waiting, and spools them if so. A full batch never waits, so the next
// one includes all that is spooled.
func (q *queue) delay(batch int) bool {
	q.mu.Lock()
	waiting := q.waiting() // Others only append to it.
	mayWait := !q.isDue && len(waiting) < batch && time.Now().Before(q.groupEnds)
	q.mu.Unlock()
	if !mayWait || len(waiting) == q.spooled {
		return mayWait
	}
	err := q.spool.SpoolDelayed(waiting[q.spooled:])
	q.spooled = len(waiting)
	return err == nil
}

// beginGroup lets the records after committed wait. None waits after only Status records, which the Sink may keep in
// memory: a spool continues what is stored.
func (q *queue) beginGroup(committed []zrelog.Record) {
	q.spooled = 0
	q.groupEnds = time.Time{}
	if q.spool != nil && slices.ContainsFunc(committed, isNotStatus) {
		q.groupEnds = time.Now().Add(commitInterval)
	}
}

// remove returns the oldest records: whole adds, up to batch records unless the first add is larger. The
// caller must hold mu, and gives up the empty slice spare.
func (q *queue) remove(spare []zrelog.Record, batch int) (list []zrelog.Record) {
	if len(q.list) == 0 {
		return nil
	}
	if len(q.list) <= batch && q.taken == 0 {
		list = q.list
		q.list = spare
		q.adds = q.adds[:0]
		q.bytes = 0
		return list
	}
	n := 0
	for len(q.adds) > 0 && (n == 0 || n+q.adds[0].records <= batch) {
		n += q.adds[0].records
		q.bytes -= q.adds[0].bytes
		q.adds = q.adds[1:]
	}
	list = append(spare, q.waiting()[:n]...)
	clear(q.waiting()[:n])
	q.taken += n
	if q.taken >= len(q.waiting()) { // Reusing the memory is faster than letting append replace it.
		q.list = slices.Delete(q.list, 0, q.taken)
		q.taken = 0
	}
	if len(q.list) > 0 {
		q.signal()
	}
	return list
}

// size returns the number and the size of the waiting records.
func (q *queue) size() (records, bytes int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.waiting()), q.bytes
}
