package engine

import "github.com/zyremesh/go-zyre/internal/indexheap"

// newExpiries returns a heap for the entries that end by themselves, the earliest first.
func newExpiries() *indexheap.Heap[Entry] {
	earlier := func(a, b *Entry) bool { return a.ends < b.ends }
	return indexheap.New(earlier, func(e *Entry) *indexheap.Place { return &e.place })
}

// Next returns when Tick has to be called, by this member's clock; false if never.
func (m *Map) Next() (now int64, ok bool) {
	if e := m.expiry.First(); e != nil {
		return e.ends, true
	}
	return 0, false
}

// Tick ends entries whose time is over. Each member does so by itself: the entry keeps
// its stamp, and nobody has to be told.
func (m *Map) Tick(now int64) {
	for e := m.expiry.First(); e != nil && e.ends <= now; e = m.expiry.First() {
		ended := *e
		ended.expire()
		m.replace(e, &ended, notOverruled)
	}
}

// ttl returns the TTL in milliseconds of an entry that no map has taken yet.
func (e *Entry) ttl() int64 { return e.ends - e.Stamp.Millis() }

// endAfter lets an entry end some milliseconds from now, whatever other clocks say later.
func (e *Entry) endAfter(now, left int64) {
	e.ends = max(now+left, 1)
	if left <= 0 {
		e.expire()
	}
}

// expire makes an entry a deleted one with the same stamp.
func (e *Entry) expire() {
	rest := e.message[len(Magic+" SET") : len(e.message)-len(e.Value)]
	e.deleted = true
	e.counted = 0
	e.place = indexheap.Place{}
	e.setMessage(append([]byte(Magic+" DEL"), rest...), 0)
}
