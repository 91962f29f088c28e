// Package store is part of zrelog: it stores the log of a mesh and answers queries. A collector
// writes to a Store, and zyre log reads it. Package sqlite stores the log in a file, and package
// postgres in a PostgreSQL server. Package storetest tests implementations.
//
// # Time
//
// A record is filed under the time of its node. If that is missing, or differs from the
// collector's clock by more than MaxSkew, the record is filed under the collector's time.
// Filters, order and age use that time. The record itself does not change. See Filed.
package store
