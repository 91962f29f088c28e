// Package engine is part of filemq: it implements the FILEMQ server and client as state machines,
// without sockets, files, clocks or goroutines. Package filemq drives them. A driver follows the
// same rules as for package node: make one call at a time, never let now decrease, perform effects
// in the order of their fields, and queue each link's Sends in order.
//
// # Protocol
//
// A client sends OHAI, subscribes to directories with ICANHAZ, and grants credit in bytes with NOM.
// The server sends CHEEZBURGER messages, which carry file chunks and deletions. It sends one file
// at a time, in offset order, and ends each file with an empty chunk. HUGZ is the heartbeat.
//
// With the RESYNC option, the client receives all files under the directory, except those whose
// SHA-1 is in its cache list (RFC 35, "The ICANHAZ Command"). It also receives the remembered
// deletions of files in that list.
//
// # Extensions
//
// Other implementations ignore these:
//
//   - The first CHEEZBURGER of a file has headers: size, mtime, sha1, sha256.
//   - The option X-HELD of ICANHAZ lists the client's partial files. The server
//     resumes them.
//   - The header abort ends a file that cannot be read to its end.
package engine
