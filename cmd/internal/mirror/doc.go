// Package mirror keeps a copy of a directory equal to its source, for "zyre publish --mirror" and "zyre track".
//
// A [Source] scans the directory into a [Snapshot]. A [Round] compares that with the copy, gets a plan from package
// tree, and applies it through a filestore.Tree. A single run is one round. A standing mirror repeats it, and its
// [Session] limits each later round to the names that have changed.
//
// "zyre track" runs its rounds directly. Between nodes, a [Sender] asks a [Receiver] for a round, and that requests
// what it lacks: see docs/protocols/mirror.md.
package mirror
