package engine

import "github.com/zyremesh/go-zyre/internal/base/mono"

// newExpiries returns a heap of the entries that have a TTL, ordered by expiry.
func newExpiries() *mono.Heap[Entry] {
	earlier := func(a, b *Entry) bool { return a.expiresAt < b.expiresAt }
	return mono.NewHeap(earlier, func(e *Entry) *mono.HeapPlace { return &e.place })
}

// Next returns when Tick must be called, on this member's clock. ok is false if nothing will expire.
func (m *Map) Next() (now int64, ok bool) {
	if e := m.expiry.First(); e != nil {
		return e.expiresAt, true
	}
	return 0, false
}

// Tick expires the entries whose TTL has passed. Each member does this independently: the entry keeps
// its stamp, and no message is sent.
func (m *Map) Tick(now int64) {
	for e := m.expiry.First(); e != nil && e.expiresAt <= now; e = m.expiry.First() {
		ended := *e
		ended.expire()
		m.replace(e, &ended, notOverruled)
	}
}

// Shorten makes e, a shared entry of this map with a TTL, expire in at most left milliseconds. If left
// is not positive, e is removed without a tombstone, so that another member can supply it again.
func (m *Map) Shorten(now int64, e *Entry, left int64) {
	if left <= 0 {
		m.replace(e, nil, notOverruled)
	} else if now+left < e.expiresAt {
		shortened := *e
		shortened.expiresAt = now + left
		shortened.counted = 0
		shortened.place = mono.HeapPlace{}
		m.replace(e, &shortened, notOverruled)
	}
}

// ttl returns the TTL in milliseconds of an entry that has not been merged yet.
func (e *Entry) ttl() int64 { return e.expiresAt - e.Stamp.Millis() }

// expireAfter makes an entry expire left milliseconds from now, regardless of later clock readings.
func (e *Entry) expireAfter(now, left int64) {
	e.expiresAt = max(now+left, 1)
	if left <= 0 {
		e.expire()
	}
}

// expire turns an entry into a tombstone with the same stamp.
func (e *Entry) expire() {
	rest := e.message[len(Magic+" SET") : len(e.message)-len(e.Value)]
	e.deleted = true
	e.counted = 0
	e.place = mono.HeapPlace{}
	e.setMessage(append([]byte(Magic+" DEL"), rest...), 0)
}
