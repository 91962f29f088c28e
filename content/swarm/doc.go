// Package swarm is part of content: it decides which peer sends which piece of a file when several
// peers want it at the same time. It is pure: package content/pieces has the connections.
//
// # The rule
//
// The publisher sends each piece to one peer, and every other peer sends it to at most
// two. To later requests, they answer with the names of those peers. So each piece
// spreads along a tree: the publisher sends the file once, and no other peer sends more
// than two copies. Each receiver requests the pieces in its own random order, so that all
// have something to send from the beginning. If a peer is still waiting for a piece,
// requests for it wait too.
//
// If data from other peers nearly stops, the receiver asks the publisher for the second
// copy of one piece, and for more while such copies are much faster than the rest.
// So the publisher sends no piece more than twice, however slow the others are. A
// receiver reports holders that are slow, unreachable or wrong, and they are not named to
// it again. The publisher sends more copies only if all holders of a piece were reported.
//
// When the publisher has left, the receivers ask each other for missing pieces. So the
// file arrives if the publisher has sent each piece once, and the holders stay.
//
// # Messages
//
// Each message is one ZeroMQ frame, between a DEALER that wants a file and a ROUTER that
// may have it. Each connection is about one file. Numbers are big-endian.
//
//	offset  0            2     3
//	        signature:2  id:1  body
//	        AA A8
//
//	1   WANT       version:1 = 1  digests:1  port:2  sha256:32  name:longstr
//	2   ASK        piece:4  need:1  [offset:4, not 0]
//	3   THERE      bytes:8
//	4   WITHOUT    holder
//	5   LOOK
//	6   RANGES     piece:4  need:1  start:4  end:4 …
//	7   CUT
//	16  DIGESTS    sha256:32 …
//	17  PIECE      piece:4  offset:4  data
//	18  ELSEWHERE  piece:4  holder …
//	19  NO         piece:4  reason
//	20  HAS        set  [offsets:1]
//	21  PEERS      holder …
//	22  CHUNKS     size:varint  digest:8 …
//	23  PACKED     data
//
// WANT comes first. port is the port where the receiver itself gives pieces. If digests
// is 1, it is answered with the digests of all pieces, in order. An ASK is answered with
// PIECEs, whose offsets rise without gaps until the piece is complete; with ELSEWHERE,
// which names one or two holders; or with NO. need is 1 to ask for the second copy, and 2
// to ask for a copy in any case. WITHOUT reports a holder that should not be named again.
// PEERS names up to 16 other receivers: it answers a WANT, and tells them of the new one.
// Instead of the sha256, WANT may have the id of a file whose digest is not known yet.
// THERE tells the publisher how many bytes have arrived from all sources. In a NO about
// the whole file, piece is FFFFFFFF. A LOOK is answered with HAS: a bit for each piece,
// beginning with the lowest bit of the first byte. If offsets 1 follows the set, an ASK
// may have the offset from which the piece is wanted; the answer may still begin with
// byte 0. A holder is port:2 address:16 key:32. An IPv4 address is mapped into IPv6, and
// the key is zero without CURVE. A longstr has a length of four bytes. data, reason, set
// and lists extend to the end of the frame.
//
// RANGES, CUT, CHUNKS and PACKED go only to an end whose ZMTP identity is "updates". RANGES is an
// ASK for up to 256 rising parts of a piece, and its PIECEs have exactly those. A publisher answers
// CUT with CHUNKS, which lists the whole file as package content/internal/delta cuts it. PACKED is
// the frame of a PIECE or of CHUNKS, of up to 257 KiB, compressed with zstd.
//
// The size of a piece is a power of two from 256 KiB to 4 MiB: the smallest with which
// the file has at most 16 384 pieces, or 4 MiB.
package swarm
