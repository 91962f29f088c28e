// Package history is part of tester: it records what happened in a mesh, as its applications saw
// it. A simulation or a test over real sockets writes a stream of Records, and package check judges
// it, at once or later from a file.
//
// A history is a sequence of msgpack maps. The first is the header, {"format": "zyre
// history", "version": 1}. Each of the others is a Record, with short names of fields.
// Fields with the value zero are left out. Files of a later version are refused, and
// unknown fields are skipped.
//
// The package does no I/O: an Encoder appends to a slice, a Decoder reads from one, and
// package trace uses files.
package history
