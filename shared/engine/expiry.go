package engine

import "container/heap"

// expiries are the entries that end by themselves, the first one first.
type expiries []*Entry

func (h expiries) Len() int           { return len(h) }
func (h expiries) Less(i, j int) bool { return h[i].ends < h[j].ends }
func (h expiries) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].index, h[j].index = i+1, j+1
}

func (h *expiries) Push(x any) {
	*h = append(*h, x.(*Entry))
	(*h)[len(*h)-1].index = len(*h)
}

func (h *expiries) Pop() any {
	old := *h
	e := old[len(old)-1]
	old[len(old)-1] = nil
	*h = old[:len(old)-1]
	e.index = 0
	return e
}

func (h *expiries) push(e *Entry) { heap.Push(h, e) }

func (h *expiries) remove(e *Entry) {
	if e.index > 0 {
		heap.Remove(h, e.index-1)
	}
}

// Next returns when Tick has to be called, by this member's clock; false if never.
func (m *Map) Next() (now int64, ok bool) {
	if len(m.expiry) == 0 {
		return 0, false
	}
	return m.expiry[0].ends, true
}

// Tick ends entries whose time is over. Each member does so by itself: the entry keeps
// its stamp, and nobody has to be told.
func (m *Map) Tick(now int64) {
	for len(m.expiry) > 0 && m.expiry[0].ends <= now {
		ended := *m.expiry[0]
		ended.expire()
		m.replace(m.expiry[0], &ended, false)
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
	e.index = 0
	e.setMessage(append([]byte(Magic+" DEL"), rest...), 0)
}
