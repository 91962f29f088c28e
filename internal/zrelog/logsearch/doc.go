// Package logsearch decides whether a log record matches a text search. The stores' indexes know neither the positions
// of words nor their attributes, so they only find candidates, which this package then checks.
package logsearch
