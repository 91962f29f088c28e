// Package block is part of zrelog: it defines the blocks in which the SQLite store keeps its records. It imports no
// database driver. docs/design/log.md gives the reasons for the format.
//
// # Format
//
// The data of a block is a JSON array with one record on each line:
//
//	[source,node,event,level,peer,group,flags,seq-index,number-previous,received,received-time,"text",{attrs}]
//
// The index is the record's position in the array, so that the first columns repeat and compress to nothing. The
// attributes are omitted if there are none.
//
// An open block is just that JSON, so that a small transaction is cheap. A sealed block is compressed with zlib, which
// the sqlite3 shell can expand, and has summaries with which a search can skip it: its shapes, and Bloom filters
// of its words, which are divided by their first byte so that a search reads only a few. Each summary ends with a CRC-32C. If that is wrong, the block may contain anything.
package block
