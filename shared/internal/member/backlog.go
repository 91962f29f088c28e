package member

import (
	"container/list"
	"math"

	"github.com/zyremesh/go-zyre/internal/shared/engine"
)

// backlog holds the entries that one member has not acknowledged: the newest of each slot, in the order
// in which the slots were queued. The zero value is empty.
type backlog struct {
	order list.List // contains *engine.Entry, in queue order
	slots map[string]*list.Element
	bytes int
}

// put adds an entry, replacing an older one in the same slot.
func (b *backlog) put(e *engine.Entry) {
	b.bytes += len(e.Message())
	if place := b.slots[Slot(e)]; place != nil {
		b.bytes -= len(place.Value.(*engine.Entry).Message())
		place.Value = e
		return
	}
	if b.slots == nil {
		b.slots = map[string]*list.Element{}
	}
	b.slots[Slot(e)] = b.order.PushBack(e)
}

// has reports whether this exact entry is queued.
func (b *backlog) has(e *engine.Entry) bool {
	place := b.slots[Slot(e)]
	return place != nil && place.Value == e
}

// remove empties a slot.
func (b *backlog) remove(name string) {
	if place := b.slots[name]; place != nil {
		b.bytes -= len(b.order.Remove(place).(*engine.Entry).Message())
		delete(b.slots, name)
	}
}

// removeUnless removes the entries for whose keys stays returns false.
func (b *backlog) removeUnless(stays func(key string) bool) {
	for _, e := range b.first(math.MaxInt) {
		if !stays(e.Key) {
			b.remove(Slot(e))
		}
	}
}

// first returns the leading entries that fit into limit bytes, but always at least one.
func (b *backlog) first(limit int) (entries []*engine.Entry) {
	for place := b.order.Front(); place != nil; place = place.Next() {
		e := place.Value.(*engine.Entry)
		limit -= len(e.Message())
		if limit < 0 && len(entries) > 0 {
			break
		}
		entries = append(entries, e)
	}
	return entries
}

// confirm removes acknowledged entries. A slot that was overwritten in the meantime moves to the back
// of the queue.
func (b *backlog) confirm(entries []*engine.Entry) {
	for _, e := range entries {
		if b.has(e) {
			b.remove(Slot(e))
		} else if place := b.slots[Slot(e)]; place != nil {
			b.order.MoveToBack(place)
		}
	}
}
