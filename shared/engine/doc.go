// Package engine is part of shared: it holds the content of one shared map and the rules by which
// it changes. It has no clock, socket, goroutine or lock. Package shared drives it.
//
// Every member holds the whole map. For each key the entry with the greatest stamp wins,
// so members that have seen the same entries hold the same, in whatever order these came.
// A stamp is a time in milliseconds, a count and the writer's ID; a writer's stamp is
// greater than all that it has seen for the key. An entry never gets another stamp.
//
// A member tells others of an entry by a shout. What that misses is repaired by "sync": a
// member sends digests of 256 buckets of keys, and gets the entries of those that differ.
package engine
