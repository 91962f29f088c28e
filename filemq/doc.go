// Package filemq publishes and receives files with the FILEMQ protocol (RFC 35), and is compatible with
// the C implementation. A server sends each client every file under the paths that it subscribes to, and
// every later change. docs/guide/filemq.md describes the guarantees, and docs/protocols/filemq.md the
// protocol.
//
// A [Server] publishes a [Source], and a [Client] delivers files to a [Store]. Both interfaces
// provide access to files and their digests by name, and a feed of changes that includes recent
// deletions. Package filemq/dirstore implements them for a directory. Package filemq/engine
// implements the protocol as state machines, which this package drives over TCP.
//
// # Links
//
// Clients reject names that end in .ln, because a C server would treat such files as links. Set
// ClientConfig.Links to accept them.
//
// # Limits
//
// A message can be up to 16 MiB from a client, and 8 MiB from a server. The idle timeout is 60 s on
// a server, and 20 s (four times ClientConfig.Interval) on a client.
//
// # Goroutines
//
// Every listener and connection runs the goroutines described in package link. In addition, a Server
// runs one goroutine per mount to watch for changes, and one per client for which it is reading a
// file. A Client runs one goroutine while it dials, one while it lists an inbox (the Store that
// receives a subscription's files), and one per file being committed, up to 128. The goroutine that
// reads from the network also writes the files, so a slow inbox applies backpressure to the server.
// All goroutines have exited when Close returns.
package filemq
