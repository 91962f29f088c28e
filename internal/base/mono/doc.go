// Package mono defines the monotonic time type of the pure packages. It never reads a clock: the
// driver supplies all times.
//
// A [Heap] is a priority queue whose items store their own index, so that an engine can reschedule or
// remove any deadline in logarithmic time.
package mono
