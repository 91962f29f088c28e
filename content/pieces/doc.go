// Package pieces is part of content: it exchanges file pieces between peers over TCP, following the
// protocol in package content/swarm. Publishers announce their files over FILEMQ: see
// filemq.ServerConfig.Pieces.
//
// # Verification
//
// The piece digests come from the publisher, which is authenticated on a secure mesh. Each piece is
// verified when it is complete, and the whole file is verified before it gets its final name. If
// the publisher is the only source and the download started from nothing, only the whole file is
// verified, and the piece digests are not needed.
//
// A publisher can serve a file before it knows its SHA-256, by identifying it with a random id
// instead (Job.Digest, Host.Identify).
//
// # Delta updates
//
// If a Job has an old version of the file, the ranges that both versions share are copied from it,
// and only the rest is requested. Messages are compressed as long as the link is slower than the
// compressor. Both features are used only with peers that announce support for them.
//
// Both versions are split by content-defined chunking, so inserting or removing bytes does not change
// later chunks. Equal chunks are only a hint, because their digests are short.
//
// # Goroutines
//
// A Host runs the goroutines of its listener and connections (see package link), and one for each
// connection on which it is sending pieces. A Get runs one for each dial, one that reads the old
// version, and one for each source, which writes pieces to disk while the next ones are received.
package pieces
