// Package postgres is part of zrelog: it stores a log in a PostgreSQL database. Use it for more
// records than one file can handle, or to run your own SQL queries from other computers. The server
// must have version 12 or later.
//
// # Tables
//
// The tables are in the schema Options.Schema, by default zyre_log, and have the columns
// of package sqlite. This package makes the tsvector of a record's words, and not the
// server, so that all stores find the same records.
//
// # Deadlines
//
// A new connection has 10 seconds, or the connect_timeout of the DSN. A query may take any
// time. When it has been quiet for 5 seconds, a second connection asks the server whether
// it still works on it. Without such a sign in 10 more seconds, or a longer
// connect_timeout, the query fails.
//
// # Durability
//
// Append is one transaction. With the default setting synchronous_commit = on, stored
// records survive a crash of this process, of the server and of its computer.
//
// If the answer to a commit is lost, Append returns an error. When the next call has the
// same records, it finds out whether they are stored, and does not store them twice.
//
// Several collectors may use one schema. Each adds the records that it receives, so two
// collectors of the same node store its records twice.
package postgres
