// Package heap measures for tests what a call allocates.
package heap

import "runtime"

// tries is how often a call is measured at most.
const tries = 5

// Allocated calls f and returns the bytes that it allocated. Others may allocate
// meanwhile, so f is called again, up to five times, while that is more than bound;
// the least counts.
func Allocated(bound uint64, f func()) uint64 {
	least := ^uint64(0)
	for try := 0; try < tries && least > bound; try++ {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		f()
		runtime.ReadMemStats(&after)
		least = min(least, after.TotalAlloc-before.TotalAlloc)
	}
	return least
}
