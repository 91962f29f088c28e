// Package sqlite is part of zrelog: it stores a log in one SQLite file, which is the default for
// collectors. Other programs can read the file with standard SQLite tools; the view named log is
// the easiest way.
//
// Several programs may also write to one file, for example to prune it. Do not give one file to two
// collectors of the same mesh: each would store every record.
//
// # Tables
//
// A record's key is its time in microseconds times 1024, plus a counter for records in the same
// microsecond. Rows and full-text search results are therefore in chronological order. The
// full-text index contains a record's words, plus its node, peer, group, level and event as special
// tokens that cannot occur in text, so most filters need only one index lookup. The only other index
// of records is for presence events.
//
// # Durability
//
// The database uses WAL mode with synchronous=NORMAL: when Append returns, the data has been handed
// to the operating system. Nothing is lost if the process exits, even by kill -9. A power failure
// may lose the commits since the last checkpoint, but does not corrupt the file. With Options.Sync,
// Append waits until the data is on disk.
package sqlite
