// Package history is part of tester: it records what happened in a mesh, as its applications
// observed it. A simulation, or a test over real sockets, writes a stream of Records, which package
// check verifies live or later from a file.
//
// A history is a sequence of msgpack maps. The first is the header, {"format": "zyre history",
// "version": 1}. Each of the others is a Record, with abbreviated field names and without zero
// fields. A Decoder rejects newer versions, and skips unknown fields.
//
// The package does no I/O: an Encoder appends to a slice, a Decoder reads from one, and
// package trace uses files.
package history
