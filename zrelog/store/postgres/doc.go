// Package postgres is part of zrelog: it stores a log in a PostgreSQL database. Use it when the log
// outgrows a single file, or to run your own SQL queries from other hosts. It requires PostgreSQL
// 15 or later.
//
// # Tables
//
// The tables are in the schema Options.Schema (zyre_log by default), and have the same columns as
// in package sqlite. This package, rather than the server, builds the tsvector of each record, so
// that a search finds the same records in every store.
//
// # Timeouts
//
// Connecting times out after 10 seconds, or the DSN's connect_timeout. Queries have no time limit.
// If a query has been silent for 5 seconds, a second connection checks whether the server is still
// executing it. The query fails if that cannot be confirmed within 10 more seconds, or
// connect_timeout if that is longer. A query that is blocked by a lock or a frozen backend process
// never times out. While it waits for a lock, a warning is logged every minute.
//
// # Encodings
//
// Text is stored as UTF-8, regardless of the default client_encoding, so the database should have
// the encoding UTF8 or SQL_ASCII. A single-byte encoding such as LATIN1 works with a warning, but
// other programs must then read the log with client_encoding=SQL_ASCII. Open does not create a log
// in any other encoding, such as EUC_JP.
//
// If an existing log converts text between its original client and database encodings, it keeps
// doing so, and Open warns about this. To fix it, start a new log in another schema.
//
// # Durability
//
// Each Append is one transaction. With the default synchronous_commit = on, stored records survive
// a crash of this process, the server or its host.
//
// If the reply to a commit is lost, Append returns an error. If the next call passes the same
// records, it checks whether they were stored, and does not store them twice.
//
// Several collectors can share a schema. Each stores the records that it receives, so a node that
// reports to two of them has its records stored twice.
package postgres
