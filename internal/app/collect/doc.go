// Package collect implements the storage of "zyre log collect". It extends a log store with
// rotation, retention, batching and records of collector downtime. It also queries nodes for the
// services and shared maps shown on the live page.
//
// # Retention
//
// For --keep, a period without any records counts as at most one day, so a clock that jumps ahead
// cannot wipe out the log. The limit --max-size always keeps some of each node's newest records.
// The size is checked only once a minute and after each tenth of the limit is written. It excludes
// free database pages, and for PostgreSQL it is an estimate.
//
// # Rotation
//
// "zyre log rotate" waits up to 20 s for other programs to close the log. Except on Windows, moving
// the file with mv also works. If a collector is killed just after its log was moved, the next one
// prints the command that recovers the last records.
//
// # Batching
//
// Each node sends a STATUS record every 10 s. To reduce wear on SD cards, a collector on Linux
// holds these records in memory for up to five minutes, or until any other record arrives. The live
// page and "zyre log" see them immediately, but sqlite3 and commands in another container do not.
// --sync and PostgreSQL disable batching.
//
// # Unresponsive databases
//
// If the collector is stopped while its PostgreSQL server is not responding, it exits within 10 s,
// with code 1 if records are unsaved.
package collect
