package member

import (
	"container/list"
	"math"

	"github.com/zyremesh/go-zyre/shared/engine"
)

// backlog has the entries that one member has not confirmed: the newest of each slot, in the
// order in which the slots began to wait. The zero value is empty.
type backlog struct {
	order list.List // has *content.Entry
	slots map[string]*list.Element
	bytes int
}

// put adds an entry in the place of an older one.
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

// has reports whether this very entry waits.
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

// removeUnless keeps only the entries of some keys.
func (b *backlog) removeUnless(stays func(key string) bool) {
	for _, e := range b.first(math.MaxInt) {
		if !stays(e.Key) {
			b.remove(Slot(e))
		}
	}
}

// first returns the first entry, and those after it that fit into limit bytes with it.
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

// confirm removes entries that have arrived. A slot that was written meanwhile waits again.
func (b *backlog) confirm(entries []*engine.Entry) {
	for _, e := range entries {
		if b.has(e) {
			b.remove(Slot(e))
		} else if place := b.slots[Slot(e)]; place != nil {
			b.order.MoveToBack(place)
		}
	}
}
