// Package engine is part of shared: it holds the content of one shared map, and implements its merge
// rules. It uses no clocks, sockets, goroutines or locks. Package shared drives it.
//
// Every member holds the whole map. For each key, the entry with the greatest stamp wins (last writer
// wins), so members that have seen the same entries converge regardless of their order. A stamp
// consists of a time in milliseconds, a counter and the writer's ID. It comes from the writer's own
// clock, but is greater than every stamp that the writer has seen for the key. An entry's stamp never changes.
//
// A member replicates an entry by shouting it. Missed entries are repaired by anti-entropy, called
// "sync": a member sends the digests of 256 buckets of keys, and receives the entries of the buckets
// that differ.
package engine
