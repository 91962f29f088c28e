package preamble

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/order"
)

// windowSize is how many preambles of a sender may overtake an earlier one. They arrive on
// separate connections, so their order is not guaranteed.
const windowSize = 256

// Window detects replayed preambles of one sender. The zero value is ready to use.
type Window struct {
	seen []uint64 // the highest counters so far, in ascending order
}

// Accept records a counter. It reports false if the counter was used before, or is too old to check.
func (w *Window) Accept(counter uint64) bool {
	i, isReplay := slices.BinarySearch(w.seen, counter)
	isTooOld := i == 0 && len(w.seen) == windowSize
	if isReplay || isTooOld {
		return false
	}
	w.seen = order.Insert(w.seen, i, counter)
	if len(w.seen) > windowSize {
		w.seen = slices.Delete(w.seen, 0, 1)
	}
	return true
}
