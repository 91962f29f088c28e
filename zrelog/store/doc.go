// Package store is part of zrelog: it defines how a mesh's log is stored and queried. A collector
// writes to a Store, and "zyre log" reads from it. Package sqlite implements it with a file, and
// package postgres with a PostgreSQL server. Package storetest is a conformance suite for
// implementations.
//
// # Time
//
// Each record is indexed by its filing time, which is normally the reporting node's timestamp. If
// that is missing, or differs from the collector's clock by more than MaxSkew, the time of arrival
// is used instead. A collector can override that rule in Record.Filing, which a store must preserve.
// Filters, ordering and retention all use the filing time; the record itself is not modified. See Filed.
//
// # Text search
//
// A text search matches whole words, ignoring case and Unicode normalization. In languages written
// without spaces, part of a word is enough: 日本 finds 日本語.
//
// # Drivers
//
// A database driver is linked into a program only if it imports zrelog/store/sqlite or
// zrelog/store/postgres.
package store
