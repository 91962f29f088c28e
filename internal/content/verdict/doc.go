// Package verdict decides whether published files have arrived. It is pure.
//
// The FILEMQ servers of a publisher pass each [Fact] to one [Table], which has a row for each receiver and
// a column for each file. A receiver reports a file once it is durable, or says why it could not store it.
// For a receiver that cannot report, the acknowledgment of the transfer counts instead. A connection that
// its receiver has replaced proves nothing.
//
// [Table.Judge] derives the end of a [Wait], and its [Verdict], for both Content.Flush and "zyre publish".
package verdict
