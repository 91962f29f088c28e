// Package filemq publishes and receives files by FILEMQ (RFC 35), as the C implementation
// does. A server sends its clients every file below the paths that they subscribe to, and
// every change. docs/guide/filemq.md has the guarantees, and docs/protocols/filemq.md the
// protocol.
//
// A server publishes a Source, and a client delivers to a Store. Both have files by name,
// with digests, a feed of changes, and recent deletions. Package filemq/engine has the
// protocol as state machines. This package drives them over TCP.
//
// # Goroutines
//
// A Server has one goroutine for each mount, which waits for changes; those of its
// listener and connections (package link); and one for each client that it is reading a
// file for. A Client has those of its connection, one for a dial, one while it lists an
// inbox, and one for each file that is being committed, up to 128. The goroutine that
// reads from the network also writes the files, so that a slow inbox makes the server
// wait. When Close returns, all goroutines have ended.
package filemq
