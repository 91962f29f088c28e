package mono

import "container/heap"

// A HeapPlace is the field in which an item stores its position. The zero value means that it is not in a heap.
type HeapPlace struct{ position int } // counted from 1

// Queued reports whether the item is in a heap.
func (p HeapPlace) Queued() bool { return p.position > 0 }

// A Heap contains pointers to items. An item can be in at most one heap.
type Heap[T any] struct{ order order[T] }

// NewHeap returns an empty heap. before orders two items, and place returns an item's HeapPlace field.
func NewHeap[T any](before func(a, b *T) bool, place func(*T) *HeapPlace) *Heap[T] {
	return &Heap[T]{order[T]{before: before, place: place}}
}

// Len returns the number of items.
func (h *Heap[T]) Len() int { return h.order.Len() }

// First returns the smallest item, or nil if the heap is empty.
func (h *Heap[T]) First() *T {
	if h.Len() == 0 {
		return nil
	}
	return h.order.items[0]
}

// Put adds an item, or moves one whose order has changed.
func (h *Heap[T]) Put(item *T) {
	if p := h.order.place(item); p.Queued() {
		heap.Fix(&h.order, p.position-1)
		return
	}
	heap.Push(&h.order, item)
}

// Remove removes an item if it is in the heap.
func (h *Heap[T]) Remove(item *T) {
	if p := h.order.place(item); p.Queued() {
		heap.Remove(&h.order, p.position-1)
	}
}

// order implements heap.Interface.
type order[T any] struct {
	items  []*T
	before func(a, b *T) bool
	place  func(*T) *HeapPlace
}

func (o *order[T]) Len() int           { return len(o.items) }
func (o *order[T]) Less(i, j int) bool { return o.before(o.items[i], o.items[j]) }

func (o *order[T]) Swap(i, j int) {
	o.items[i], o.items[j] = o.items[j], o.items[i]
	o.place(o.items[i]).position = i + 1
	o.place(o.items[j]).position = j + 1
}

func (o *order[T]) Push(x any) {
	item := x.(*T)
	o.items = append(o.items, item)
	o.place(item).position = len(o.items)
}

func (o *order[T]) Pop() any {
	last := len(o.items) - 1
	item := o.items[last]
	o.items[last] = nil
	o.items = o.items[:last]
	o.place(item).position = 0
	return item
}
