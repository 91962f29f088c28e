package mono

import (
	"math/rand/v2"
	"testing"
)

func TestFirstReturnsTheSmallest(t *testing.T) {
	type item struct {
		at    int
		place HeapPlace
	}
	h := NewHeap(func(a, b *item) bool { return a.at < b.at }, func(it *item) *HeapPlace { return &it.place })
	items := make([]item, 20)
	queued := map[*item]bool{}
	rng := rand.New(rand.NewPCG(1, 2))
	for step := range 5000 {
		it := &items[rng.IntN(len(items))]
		if rng.IntN(2) == 0 {
			h.Remove(it)
			delete(queued, it)
		} else {
			it.at = rng.IntN(50)
			h.Put(it)
			queued[it] = true
		}
		first := h.First()
		if h.Len() != len(queued) || it.place.Queued() != queued[it] || queued[first] != (len(queued) > 0) {
			t.Fatalf("step %d: the heap has %d items, want %d; the first is %v, the changed one %v", step, h.Len(), len(queued), first, it)
		}
		for other := range queued {
			if other.at < first.at {
				t.Fatalf("step %d: the first item has %d, and another one %d", step, first.at, other.at)
			}
		}
	}
}
