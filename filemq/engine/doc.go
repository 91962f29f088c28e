// Package engine is part of filemq: it has the server and the client of FILEMQ as state machines,
// without sockets, files, clock or goroutines. Package filemq drives them. The rules for a driver
// are those of package node: make one call at a time, never let now go back, perform effects in the
// order of their fields, and queue all Sends of a link in order.
//
// # Protocol
//
// A client sends OHAI, subscribes to folders with ICANHAZ, and grants credit in bytes
// with NOM. The server answers with CHEEZBURGERs, which have parts of files and
// deletions. It sends one file after the other, in order of offsets, and ends each with a
// part without content. HUGZ checks that the other end answers.
//
// With the option RESYNC, the client gets all files below the folder, except those whose
// SHA-1 is in its cache. RFC 35, "The ICANHAZ Command". It also gets remembered deletions
// of files in its cache.
//
// # Extensions
//
// Other implementations ignore these:
//
//   - The first CHEEZBURGER of a file has headers: size, mtime, sha1, sha256.
//   - The option X-HELD of ICANHAZ lists incomplete files of the client. The server
//     continues them.
//   - The header abort ends a file that can't be read to its end.
package engine
