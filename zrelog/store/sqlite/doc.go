// Package sqlite is part of zrelog: it stores a log in one SQLite file, the default of collectors.
// Other programs can read it with SQLite's own tools, best with the view log.
//
// # Tables
//
// The key of a record is its time in microseconds times 1024, plus a number that
// distinguishes the records of one microsecond. So rows are in the order of time, and so
// are the results of the full-text index. That index has the words of a record, and also
// its node, peer, group, level and event as words that no text can have. A filter needs a
// single search in it, whatever it combines. The only other index is for presences.
//
// # Durability
//
// The database is in WAL mode with synchronous=NORMAL: when Append returns, the operating
// system has the data. If the process ends, even by kill -9, nothing is lost. A power
// failure may lose the commits since the last checkpoint, but damages nothing. With
// Options.Sync, Append waits for the disk.
package sqlite
