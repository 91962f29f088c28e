// Package clock provides timekeeping for the driver of an engine: the clock that it reads, the
// alarm for the engine's next deadline, and the signal that wakes a waiting goroutine.
//
// [SinceBoot] reads the time since the host booted. Unlike Go's monotonic clock, it includes time spent
// suspended, and it is the same in all processes on the host.
package clock
