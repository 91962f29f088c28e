// Package zrelog provides centralized logging for a mesh. A [Reporter] sends a node's events and its
// application's log lines to the collectors on the mesh (see package zrelog/collector). Create one with
// [Attach], and connect it to log/slog with [Reporter.Handler].
//
// # Wire format
//
// The package implements ZRE/LOG, the logging extension in RFC 20, and adds one message, RECORD.
//
//	offset  0            2     3        4
//	        signature:2  id:1  level:1  event:1  body
//	        AA A2
//
//	1 LOG     node:2 peer:2 time:8 data:string
//	2 RECORD  flags:1 sequence:8 map
//
// Numbers are big-endian. LOG is as defined in RFC 20: node and peer are hashes (see [Hash]), time is in
// Unix milliseconds, and the string has a one-byte length. RECORD carries the complete record as a
// MessagePack map: see docs/protocols/log.md. Programs that only understand LOG ignore it.
package zrelog
