package hosttest

import "runtime"

// tries is the maximum number of measurements of a call.
const tries = 5

// Allocated calls f and returns the number of bytes that it allocated. Other goroutines may allocate
// concurrently, so it calls f up to five times while the result exceeds limit, and returns the lowest result.
func Allocated(limit uint64, f func()) uint64 {
	least := ^uint64(0)
	for try := 0; try < tries && least > limit; try++ {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		f()
		runtime.ReadMemStats(&after)
		least = min(least, after.TotalAlloc-before.TotalAlloc)
	}
	return least
}
