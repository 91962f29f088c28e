// Package appendfile implements append-only files that a crash may cut off.
//
// # Lines
//
// [Append] and [Writer] add lines to a file, and [Lines] splits it again. A line that a crash or a
// full disk has cut off never corrupts the next one.
//
// # JSON lines
//
// A [Log] stores a small table in an append-only file of JSON lines.
//
// Each line is one record, and the last line with a given key wins. The whole table is also kept
// in memory. Torn lines and runs of zeros are skipped and reported as Damage, so a crash or a full
// disk loses at most the records that were not flushed yet. The file is compacted if it has
// outdated lines when it is opened, and whenever they dominate it. Compaction is atomic and durable.
//
// Put does not flush. Call Sync before relying on a record to survive a power cut.
//
// # Frames
//
// A frame holds one binary record, and has big-endian numbers:
//
//	length of the body:4, CRC-32C of the body:4, body
//
// The caller decides what happens after a damaged frame.
package appendfile
