// Package pieces is part of content: it exchanges pieces of files between peers over TCP, by the
// rules of package content/swarm. Publishers announce their files by FILEMQ: see
// filemq.ServerConfig.Pieces.
//
// # Verification
//
// The digests of all pieces come from the publisher. With security, it has proved its
// key. Each piece is verified when it is complete, and the whole file before it gets its
// name. While the publisher is the only source and no part had arrived before, only the
// whole file is verified, so the digests of the pieces are not needed.
//
// A publisher can give a file whose SHA-256 it does not know yet, by a random id in its place
// (Job.Digest, Host.Identify).
//
// # Updates
//
// A Job with an old version takes from it what both have in common, and requests only the
// gaps. Messages are compressed while the link is slower than the encoder. Both need peers that
// announce them.
//
// # Goroutines
//
// A Host has the goroutines of its listener and connections (package link), and one for
// each connection over which it is sending pieces. A Get has one for each dial, and one for
// each source, which writes its pieces while the next ones are read. One more reads the old version.
package pieces
